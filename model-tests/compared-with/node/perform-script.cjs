// Performs a script of callbacks. Plain Node and programs run this same file.
const { AsyncLocalStorage } = require('node:async_hooks');
const fs = require('node:fs');

/**
 * Starts the tasks of a script. Each callback adds its name to `order`, and then starts its own
 * tasks.
 *
 * @param onEnd - Called once no callback is left.
 * @param dawdle - Called wherever real time may pass.
 */
function performScript(tasks, order, onEnd = () => {}, dawdle = () => {}) {
  const storage = new AsyncLocalStorage();
  /** How to cancel each callback that hasn't run yet, by name. */
  const open = new Map();
  const startAll = (own) => {
    for (const task of own) {
      if (task.kind === 'clear') open.get(task.target)?.();
      else storage.run(task.name, () => start(task));
      dawdle();
    }
    if (open.size > 0) return;
    storage.disable();
    onEnd();
  };
  const start = ({ kind, name, tasks: own }) => {
    const callback = () => {
      order.push(storage.getStore() === name ? name : `${name} without its store`);
      // An interval fires twice, and starts its tasks the first time.
      const isRepeated = order.includes(name, order.indexOf(name) + 1);
      if (isRepeated) open.get(name)();
      else if (kind !== 'interval') open.delete(name);
      startAll(isRepeated ? [] : own);
    };
    const cancelWith = (clear, handle) => open.set(name, () => open.delete(name) && clear(handle));
    open.set(name, undefined);
    if (kind === 'timeout') cancelWith(clearTimeout, setTimeout(callback, 0));
    if (kind === 'interval') cancelWith(clearInterval, setInterval(callback, 0));
    if (kind === 'immediate') cancelWith(clearImmediate, setImmediate(callback));
    if (kind === 'tick') process.nextTick(callback);
    if (kind === 'promise') void Promise.resolve().then(callback);
    if (kind === 'microtask') queueMicrotask(callback);
    if (kind === 'file') fs.stat(__filename, callback);
  };
  startAll(tasks);
}

/**
 * Reads scripts from the standard input, performs each several times at different speeds, and
 * prints their orders.
 */
async function printOrders() {
  const dawdle = () => {
    const endMs = performance.now() + (Math.random() < 0.1 ? 1.1 : 0);
    while (performance.now() < endMs);
  };
  const found = [];
  for (const { origin, tasks } of JSON.parse(fs.readFileSync(0, 'utf8'))) {
    const orders = [];
    for (let count = 0; count < 6; count += 1) {
      const order = [];
      await new Promise((resolve) => {
        const begin = () => performScript(tasks, order, resolve, dawdle);
        // As after a main module, timers come next after an immediate. A message arrives where a
        // file's result does.
        if (origin === 'start') setImmediate(begin);
        else fs.stat(__filename, begin);
      });
      orders.push(order.join(' '));
    }
    found.push(orders);
  }
  process.stdout.write(JSON.stringify(found));
}

if (require.main === module) void printOrders();

module.exports = { performScript };

import { memoryNetwork, memoryStorage, runProcess } from 'faultline/runtime';
import { shop } from './shop.ts';

// The program of a test: a process whose disk becomes full, and that listens and does nothing else.
const storage = memoryStorage();
let records = 0;
const isHandled = process.argv[2] === 'handled';
const running = await runProcess({
  protocol: shop,
  process: 'customer',
  transport: memoryNetwork().transport(),
  storage: {
    ...storage,
    append: (record) => {
      records += 1;
      return records < 3 ? storage.append(record) : Promise.reject(new Error('disk full'));
    },
  },
});
if (isHandled) running.ended.catch(() => console.log('handled'));
for (const order of ['1', '2']) running.send({ type: 'buy', order }).catch(() => undefined);
await new Promise((resolve) => setTimeout(resolve, 20));
running.send({ type: 'buy', order: '3' }).catch(() => undefined);

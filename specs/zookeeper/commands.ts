import type * as api from './messages.ts';
import { directoryText, isSame, znodeText, type Session, type Watch, type Znode } from './tree.ts';

/**
 * A request or a reply as it reads in a trace: `create /election/n-`,
 * `getChildren /election: 3 children`.
 *
 * @param replies - The messages that the step sends to the client, if it executes a request.
 */
export function zooKeeperCommand(
  message:
    | api.Request
    | api.Answer
    | { readonly type: 'connectionLoss' | 'pendingWrite'; request: api.Request },
  replies: readonly api.Answer[],
): string {
  if ('request' in message) {
    const what = message.type === 'connectionLoss' ? 'connectionLoss of' : 'pending';
    return `${what} ${commandFor(message.request)}`;
  }
  const outcome = replies.map(outcomeText).findLast((text) => text !== undefined);
  const text = outcome === undefined ? commandFor(message) : `${commandFor(message)}: ${outcome}`;
  return [message, ...replies].some((one) => 'stale' in one) ? `${text} (stale)` : text;
}

function commandFor(message: api.Request | api.Answer | api.ZnodeOperation): string {
  const words = (...parts: readonly (string | false | undefined)[]) =>
    [message.type, ...parts].filter(Boolean).join(' ');
  switch (message.type) {
    case 'create':
      return words(znodeText({ ...message, sequence: null }), ...detailsIn(message));
    case 'multi':
      return words(message.operations.map(commandFor).join(', '));
    case 'getChildren':
    case 'nodeChildrenChanged':
      return words(directoryText(message.directory), ...detailsIn(message));
    case 'children':
      return words(
        message.paths.map((path) => znodeText(path).replace(/.*\//, '')).join(', ') || '(none)',
      );
    case 'multiFailed':
      return words(`at index ${message.index}, ${message.error}`);
    case 'open':
      return words(message.timeoutMs !== undefined && `for ${message.timeoutMs} ms`);
    case 'connect':
    case 'close':
    case 'opened':
      return words(`session ${message.session}`);
    case 'sessionExpired':
      return words(String(message.session));
    default:
      return words('path' in message && znodeText(message.path), ...detailsIn(message));
  }
}

/** The data, the version and the watch of a message, as far as it has them. */
function detailsIn(message: api.Request | api.Answer | api.ZnodeOperation) {
  return [
    'data' in message && message.data !== '' && JSON.stringify(message.data),
    'version' in message && (message.version ?? -1) >= 0 && `v${message.version}`,
    'watch' in message && message.watch && 'and watch',
  ];
}

/** What a reply adds to its request. A plain success and a notification add nothing. */
function outcomeText(answer: api.Answer): string | undefined {
  switch (answer.type) {
    case 'children':
      return `${answer.paths.length} ${answer.paths.length === 1 ? 'child' : 'children'}`;
    case 'data':
      return JSON.stringify(answer.data);
    case 'stat':
      return 'yes';
    case 'opened':
      return `session ${answer.session}`;
    case 'multiFailed':
      return answer.error;
    case 'noNode':
    case 'nodeExists':
    case 'badVersion':
    case 'notEmpty':
    case 'noChildrenForEphemerals':
    case 'connectionRefused':
      return answer.type;
    default:
      return undefined;
  }
}

/** How the change of a key of the service's context reads in a trace. Counters are hidden. */
export function treeChangeTexts(key: string, before: never, after: never): readonly string[] {
  if (key === 'nodes') return nodeChanges(before, after);
  if (key === 'sessions') return itemChanges(before, after, sessionText);
  if (key === 'watches') return itemChanges(before, after, watchText);
  return [];
}

function nodeChanges(before: readonly Znode[], after: readonly Znode[]): readonly string[] {
  const written = after.filter(({ path, data }) =>
    before.some(
      (old) => isSame(old.path, path) && JSON.stringify(old.data) !== JSON.stringify(data),
    ),
  );
  return [
    ...itemChanges(before, after, ({ path }) => znodeText(path)),
    ...written.map(({ path, data }) => `${znodeText(path)}=${JSON.stringify(data)}`),
  ];
}

const sessionText = ({ id, timeoutMs, isLimited }: Session) =>
  isLimited ? `session ${id} (granted ${timeoutMs} ms)` : `session ${id}`;

const watchText = (watch: Watch) =>
  `watch ${watch.kind === 'data' ? znodeText(watch.path) : directoryText(watch.directory)}`;

/** The items that were removed and added: `-/lock/a`, `+/lock/b`. */
function itemChanges<Item>(
  before: readonly Item[],
  after: readonly Item[],
  textFor: (item: Item) => string,
): readonly string[] {
  const added = after.map(textFor);
  const removed = before.map(textFor).filter((text) => {
    const index = added.indexOf(text);
    if (index >= 0) added.splice(index, 1);
    return index < 0;
  });
  return [...removed.map((text) => `-${text}`), ...added.map((text) => `+${text}`)];
}

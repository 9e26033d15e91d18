import type { EventData } from '#faultline/internal';
import { etcd, unguarded } from 'faultline/specs/etcd';
import type { Change, KeyValue, Operation, RangeFilters } from 'faultline/specs/etcd';
import { describe, expect, it } from 'vitest';
import { RoleRunner } from './role-runner.ts';

describe.each([
  ['a name that continues with "-"', ['web', 'web-2']],
  ['parts and characters around "/"', ['web', 'web.x', 'web/x', 'web2']],
  ['characters beyond ASCII', ['Z', 'z', 'é', '\uFF5E', '\u{1F600}']],
])('The role of etcd sorts by bytes: %s', (_name, sorted) => {
  const keyOf = (name: string) => ['nodes', ...name.split('/')];
  const nameOf = ({ key }: Pick<KeyValue, 'key'>) => key.slice(1).join('/');

  /**
   * A server with a watch. One transaction has written all keys in reverse order, each with its
   * name as its value.
   */
  function filled() {
    const server = new RoleRunner(etcd({ sessions: ['ada'] }));
    const ask = (request: EventData) => server.request('ada', request);
    const puts = sorted.map((name): Operation<string> => ({
      kind: 'put',
      key: keyOf(name),
      value: name,
      lease: 'ada',
    }));
    ask(unguarded(1, puts.toReversed()));
    ask({ type: 'watch', under: ['nodes'] });
    return { server, ask };
  }
  const foundIn = ([reply]: readonly EventData[]) => (reply!.found as KeyValue[][])[0]!.map(nameOf);
  const deletedIn = (sent: readonly EventData[]) =>
    (sent.find(({ changes }) => changes)!.changes as Extract<Change, { kind: 'delete' }>[]).map(
      nameOf,
    );

  it.each<[RangeFilters, readonly string[]]>([
    [{}, sorted],
    [{ sortBy: 'key' }, sorted],
    [{ sortBy: 'value' }, sorted],
    [{ sortBy: 'version', descending: true }, sorted],
    [{ sortBy: 'key', descending: true }, sorted.toReversed()],
    [{ sortBy: 'key', limit: 1 }, sorted.slice(0, 1)],
    [{ sortBy: 'key', only: 'last' }, sorted.slice(-1)],
  ])('in a range with %j', (filters, expected) => {
    const range = unguarded(2, [{ kind: 'range', under: ['nodes'], ...filters }]);
    expect(foundIn(filled().ask(range))).toEqual(expected);
  });

  it('when it deletes a range, and when a lease expires', () => {
    const sent = filled().ask(unguarded(2, [{ kind: 'delete', under: ['nodes'], prevKv: true }]));
    const expiry = filled().server.fire('session ada');
    expect([foundIn(sent), deletedIn(sent), deletedIn(expiry)]).toEqual([sorted, sorted, sorted]);
  });

  it('when it compares values', () => {
    const compare = [{ key: keyOf(sorted.at(-2)!), value: sorted.at(-1), result: '<' }];
    expect(filled().ask({ ...unguarded(2, []), compare })).toMatchObject([{ succeeded: true }]);
  });
});

it('The role of etcd treats a field that is undefined as absent', () => {
  const server = new RoleRunner(etcd());
  const put = (name: string) => ({ kind: 'put', key: [name], value: 1 }) as const;
  server.request('ada', unguarded(1, [put('b'), put('a')]));
  const sent = server.request('ada', {
    ...unguarded(2, []),
    compare: [{ key: ['a'], under: undefined, createRevision: undefined, version: 1 }],
    success: [{ kind: 'range', under: [], sortBy: undefined }],
  });
  expect(sent).toMatchObject([{ succeeded: true, found: [[{ key: ['a'] }, { key: ['b'] }]] }]);
});

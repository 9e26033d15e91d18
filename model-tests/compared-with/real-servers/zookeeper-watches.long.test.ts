import type { EventData } from '#faultline/internal';
import { ensemble } from 'faultline/specs/zookeeper';
import { expect, it } from 'vitest';
import { parsePath } from '../../../specs/zookeeper/tree.ts';
import { RoleRunner } from './role-runner.ts';

const path = parsePath('ready');
const requests: Readonly<Record<string, EventData>> = {
  watch: { type: 'exists', path, watch: true },
  connect: { type: 'connect' },
  create: { type: 'create', directory: '', name: 'ready' },
  write: { type: 'setData', path, data: 'x' },
  delete: { type: 'delete', path },
  createOther: { type: 'create', directory: '', name: 'other' },
  deleteOther: { type: 'delete', path: parsePath('other') },
  restore0: { type: 'setWatch', path, zxid: 0 },
  restore1: { type: 'setWatch', path, zxid: 1 },
  restoreMissing: { type: 'setWatch', path, zxid: 0, existed: false },
  restoreExisting: { type: 'setWatch', path, zxid: 0, existed: true },
};

/** The notifications for some requests, each after the request that causes it. */
function notifications(script: string, remembersWatches = true): string {
  const server = new RoleRunner(ensemble({ clients: ['client'], remembersWatches }));
  const all = script.split(' ').flatMap((name) => {
    const sent = server.request('client', { ...requests[name]!, session: 1 });
    return sent.filter(({ type }) => type.startsWith('node')).map(({ type }) => `${name}: ${type}`);
  });
  return all.join(', ');
}

it.each([
  ['watch connect restore0', ''],
  ['watch connect restore0 create write', 'create: nodeCreated'],
  ['watch connect connect restore0 connect restore0 create', 'create: nodeCreated'],
  ['watch connect create write restore0 delete', 'restore0: nodeCreated'],
  ['watch connect create delete restore0 create', 'create: nodeCreated'],
  ['watch connect createOther deleteOther restore0', ''],
  ['watch connect create watch connect delete restore1', 'restore1: nodeDeleted'],
  ['watch connect create restore1 write', 'restore1: nodeCreated'],
  ['create watch connect delete restore1 create', 'restore1: nodeDeleted'],
  ['create watch connect delete create restore1', 'restore1: nodeDataChanged'],
  ['create watch connect restore1 delete', 'delete: nodeDeleted'],
  ['watch create connect restoreMissing', 'create: nodeCreated, restoreMissing: nodeCreated'],
  ['restoreMissing create', 'create: nodeCreated'],
  ['watch connect restoreExisting', 'restoreExisting: nodeDeleted'],
])('The role of ZooKeeper restores a watch: %s', (script, expected) => {
  expect(notifications(script)).toBe(expected);
});

it('With remembersWatches: false, only "existed" restores a watch on a missing node', () => {
  expect(notifications('watch connect restore0', false)).toBe('restore0: nodeDeleted');
  expect(notifications('watch connect restoreMissing create', false)).toBe('create: nodeCreated');
});

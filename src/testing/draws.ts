import { fullLabelOf, roleOf, type Action } from '../engine/system/action.ts';
import { handledEvent } from '../engine/verdict/trace.ts';
import type { RunStep } from './protocol-run.ts';

/** Numbers that stand for an action in random draws. They are the same in every test. */
interface ActionHashes {
  readonly label: number;
  /** What it shares with the same action at other processes and with other payloads. */
  readonly type: number;
  /** What it shares with the same action at its process with other payloads. */
  readonly source: number;
}

const actionHashes = new WeakMap<Action, ActionHashes>();

/** Hashes the action of a step. */
export function hashAction({ action, process }: RunStep): ActionHashes {
  const known = actionHashes.get(action);
  if (known !== undefined) return known;
  const type = `${action.kind} ${roleOf(action)} ${process?.declaration.role} ${handledEvent(action)?.type}`;
  const timer = action.kind === 'timeout' ? action.timer : '';
  const hashes = {
    label: hashText(fullLabelOf(action)),
    type: hashText(type),
    source: hashText(`${type} ${process?.declaration.id} ${timer}`),
  };
  actionHashes.set(action, hashes);
  return hashes;
}

/** A number between 0 and 1, both excluded, that depends only on the arguments. */
export function drawFraction(order: number, hash: number): number {
  return (mixBits(hash ^ Math.imul(order, 0x9e37_79b1)) + 0.5) / 2 ** 32;
}

/** Draws an exponentially distributed wait for an action: each action has the minimum with a probability proportional to its weight. */
export function drawWait(order: number, hash: number, weight: number): number {
  return -Math.log(drawFraction(order, hash)) / weight;
}

/** Hashes a text. Source: Fowler, Noll & Vo, FNV-1a with 32 bits. */
export function hashText(text: string): number {
  let hash = 0x811c_9dc5;
  for (let at = 0; at < text.length; at += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(at), 0x0100_0193);
  }
  return mixBits(hash);
}

/** Mixes a number so that every output bit depends on every input bit. Source: Appleby, MurmurHash3, 2011: `fmix32`. */
export function mixBits(number: number): number {
  let hash = number;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85eb_ca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2_ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}

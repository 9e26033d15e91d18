import { fullLabelOf, roleOf, type Action } from '../engine/system/action.ts';
import { handledEvent } from '../engine/verdict/trace.ts';
import type { RunStep } from './protocol-run.ts';
import { hashText } from '../random.ts';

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

import { sharedEffect } from '#faultline';
import { assign, cancel, enqueueActions } from 'xstate';

/** Requests are numbered 0 and 1 in turn, because at most two leases matter at any time. */
type Turn = 0 | 1;

/**
 * The context of a process that measures the time of a lease from its request, not from the reply.
 * Each request sets its own alarm: the event `deadline`, after the delay `validity`.
 *
 * Source: Gray & Cheriton 1989, §2 and §5.
 */
export interface Counted {
  /** The last request, and the request whose alarm ends the current lease. */
  readonly asked: Turn;
  readonly leased: Turn;
}

interface Alarm {
  readonly raises: { readonly type: 'deadline' };
  readonly delays: 'validity';
}

/** The actions of such a process. */
export const alarmEffects = {
  nextRequest: sharedEffect<Counted>(assign({ asked: ({ context }) => other(context.asked) })),
  countFromRequest: sharedEffect<Counted>(assign({ leased: ({ context }) => context.asked })),
  setAlarm: sharedEffect<Counted, Alarm>(
    enqueueActions(({ context: { asked }, enqueue }) => {
      enqueue.raise({ type: 'deadline' }, { id: alarmOf(asked), delay: 'validity' });
    }),
  ),
  clearAlarm: sharedEffect<Counted>(cancel(({ context }) => alarmOf(context.leased))),
  clearOther: sharedEffect<Counted>(cancel(({ context }) => alarmOf(other(context.leased)))),
};

/** The ID of the alarm of a request. */
function alarmOf(turn: Turn): string {
  return `alarm ${turn}`;
}

/** The other one of the two numbers. */
function other(turn: Turn): Turn {
  return turn === 0 ? 1 : 0;
}

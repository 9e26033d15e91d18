import type { AnyStateMachine, EventObject } from 'xstate';
import { FaultlineError } from '../../base/errors.ts';
import type { Model } from '../../protocol/model.ts';
import { stateText } from '../../engine/statechart/chart.ts';
import { chartOutline, relatedCharts } from '../../engine/statechart/chart-outline.ts';
import { errorTexts, isOwnType } from '../../engine/xstate.ts';
import { memoize } from '../../base/maps.ts';
import { leadsToUnguardedCycle } from './structure.ts';
import { UndeclaredError } from '../../engine/statechart/undeclared.ts';
import type { ProcessTable } from '../../engine/system/process-table.ts';
import { emptyBrowser, isOfPlatform } from './empty-browser.ts';
import type { MachineFinding, MachineFindingKind } from './finding.ts';
import {
  about,
  isAllMadeUp,
  onlyIds,
  pathEvent,
  pathsMax,
  type PathEvent,
  type SteppedMachine,
} from './finding-context.ts';
import { fixedSourcesOf } from './machine-policy.ts';
import { declaredCauseOf } from './declared-causes.ts';

/**
 * The findings for the errors that guards and actions threw, one for each event and error message.
 * If the check has made up a payload on the path to an error, that payload may be the cause.
 *
 * @param eventsToKey - Finds a path to the local state with a key. Undefined if that state wasn't
 *   visited.
 */
export function thrownErrors(
  stepped: SteppedMachine,
  eventsToKey: (key: number) => readonly PathEvent[] | undefined,
): readonly MachineFinding[] {
  const { system, machine } = stepped;
  const process = system.stateSlots.processes[0] as ProcessTable;
  const { model } = system.stateSlots;
  const found = new Map<string, MachineFinding>();
  const isMadeUp = isAllMadeUp(machine) || readsBrowser(model);
  const failures = process.errors.map((failed) => {
    const step = pathEvent(stepped, process.actionOn(failed.trigger));
    const declared = isMadeUp ? undefined : declaredCauseOf(failed, process, machine);
    const event = declared === undefined ? step : { ...step, isAssumed: false };
    const isCertain =
      declared === 'listed value' ||
      isUnavoidable(failed) ||
      assertsOtherEvent(failed.error, machine.chart);
    return { failed, event, isCertain, isAssumed: !isCertain && (isMadeUp || event.isAssumed) };
  });
  let pathCount = 0;
  // Only a limited number of errors are reported, because each needs a search for its path. Errors
  // that don't depend on generated data come first, so that doubtful ones don't use up that limit.
  for (const { failed, event, isCertain, isAssumed } of failures.toSorted(
    (one, other) => Number(one.isAssumed) - Number(other.isAssumed),
  )) {
    const cause = causeOf(failed.error);
    const key = JSON.stringify([event.text, cause]);
    const known = found.get(key);
    // An error that was first seen after a generated payload may also occur without one, in another
    // state. The certain finding then replaces the doubtful one.
    if (known !== undefined && (isAssumed || known.kind !== 'mayThrow')) continue;
    const limit = isAssumed ? pathsMax : certainPathsFactor * pathsMax;
    const before = pathCount < limit ? eventsToKey(failed.state.key) : undefined;
    if (before === undefined) continue;
    pathCount += 1;
    const events = [...before, event];
    const isOpen = !isCertain && (isAssumed || events.some((one) => one.isAssumed));
    if (known !== undefined && isOpen) continue;
    const state = stateText(failed.state.snapshot.value) || machine.chart.id;
    const isThrown = isReal(failed.error);
    found.set(key, {
      ...(!isThrown
        ? about('notExplored', 'warning', state)
        : isOpen
          ? about('mayThrow', isProbable(failed.error, model) ? 'warning' : 'note', state)
          : about(kindOf(failed.error), 'error', state)),
      names: [event.text],
      ...cause,
      ...(!isThrown && fixOf(failed.error)),
      path: events.map(({ text }) => text),
    });
  }
  const errors = [...found.values()].toSorted(
    (one, other) => Number(one.severity === 'note') - Number(other.severity === 'note'),
  );
  return errors.slice(0, pathsMax);
}

/**
 * Only a limited number of errors are reported, because each needs a search for the path that leads
 * to it. For errors that don't depend on generated data, that limit is this many times higher.
 */
const certainPathsFactor = 5;

/**
 * Matches the messages of errors that come from misusing a variable, and that no payload can cause
 * or prevent.
 */
const misusedVariable =
  /^(?:[\w$]+ is not defined|Assignment to constant variable\.|Cannot access '[\w$]+' before initialization)$/;

/**
 * Whether an error would occur with any payload: a misused variable, or a cycle of `always`
 * transitions without guards.
 */
function isUnavoidable({ error, state, trigger }: ProcessTable['errors'][number]): boolean {
  if (error.code !== 'FL209') return misusedVariable.test(causeOf(error).detail);
  const type = trigger.kind === 'event' ? trigger.event.type : undefined;
  return leadsToUnguardedCycle(state.snapshot, type);
}

/**
 * Whether `assertEvent` has rejected an event whose type comes from XState or is written in the
 * chart. `assertEvent` compares only the type, so no payload would pass. Any other type may have
 * been made up by the check, for a wildcard or as part of a payload.
 */
function assertsOtherEvent(error: FaultlineError, chart: AnyStateMachine): boolean {
  const json = errorTexts.assertedEvent.exec(causeOf(error).detail)?.[1];
  if (json === undefined) return false;
  try {
    const { type } = JSON.parse(json) as EventObject;
    return isOwnType(type) || namedEvents(chart).has(type);
  } catch {
    // The error message has no readable event: the value given to `assertEvent` has no `type`, or
    // the message only looks like that of `assertEvent`.
    return false;
  }
}

/** The event types that a machine and its child machines handle without a wildcard. */
const namedEvents = memoize((chart: AnyStateMachine): ReadonlySet<string> => {
  const family = relatedCharts(new Map([[chart.id, chart]]), chartOutline);
  const arrows = [...family.values()].flatMap(({ outline }) => outline.arrows);
  return new Set(
    arrows.flatMap(({ kind, trigger }) =>
      kind === 'event' && !trigger.endsWith('*') ? trigger : [],
    ),
  );
});

/**
 * Whether an error that follows generated payloads is probably real. An endless loop isn't if the
 * machine reads a source that the check holds constant, such as the clock.
 */
function isProbable(error: FaultlineError, model: Model): boolean {
  if (error.code !== 'FL209') return isNull.test(causeOf(error).detail);
  return fixedSourcesOf(model).every((name) => onlyIds.includes(name));
}

/**
 * The advice on how to fix an error, worded for the author of a single machine, who declares the
 * results of actors in an `--events` file instead of a role.
 */
function fixOf(error: FaultlineError): Pick<MachineFinding, 'fix' | 'answers'> {
  const name = platformNameIn(error);
  if (name !== undefined) {
    return {
      fix: `define it before: node --import ./globals.js, with globalThis.${name} = … in that file.`,
    };
  }
  if (!(error instanceof UndeclaredError)) return { fix: error.fix };
  const { source, outcome } = error.undeclared;
  const answers = { [source]: { [outcome]: [error.example] } };
  const notes = JSON.stringify({ actors: answers });
  return { answers, fix: `write ${notes} to events.json, and add --events events.json.` };
}

/**
 * Matches error messages that mention `null`. A payload has null only if its type allows it, so
 * they are probably real.
 */
const isNull = /\bnull\b/;

/** A line of a stack trace, with the file and the line number. */
const stackLine = /^\s*at .*?([^\s/\\(]+?)(?:\?[^:)]*)?:(\d+):\d+\)?$/;

/** The author's error: its message, and the file and line that threw it. */
export function causeOf({ code, cause, problem }: FaultlineError): {
  detail: string;
  place?: string;
} {
  if (code !== 'FL203' || !(cause instanceof Error)) {
    const message = problem
      .replace(/^Chart ".*?", (?:while starting|in state ".*?" on event ".*?"), /, '')
      .replace(/^(?:takes|stops:) |\.$/g, '');
    return { detail: typeof cause === 'string' ? cause : message };
  }
  const message = cause.message.trim().replaceAll(/\s+/g, ' ');
  // If a guard throws, XState throws a new error whose stack trace doesn't lead to the guard. So
  // take the guard's name and the original message from the new error's message.
  const [, guard, inside] = guardError.exec(message) ?? [];
  if (inside !== undefined) {
    return { detail: inside, place: guard === undefined ? 'a guard' : `guard ${guard}` };
  }
  const lines = (cause.stack ?? '').split('\n').filter((line) => stackLine.test(line));
  // Look for the author's line only above XState's first line in the stack trace. If XState itself
  // has thrown, as for an unknown receiver, there is no such line.
  const outside = lines.findIndex((line) =>
    /[\\/](?:node_modules[\\/]xstate|xstate-oldest)[\\/]/.test(line),
  );
  const own = (outside < 0 ? lines : lines.slice(0, outside)).find(
    (line) => !/[\\/]node_modules[\\/]/.test(line),
  );
  const [, file, line] = stackLine.exec(own ?? '') ?? [];
  return file === undefined ? { detail: message } : { detail: message, place: `${file}:${line}` };
}

const guardError =
  /^Unable to evaluate guard (?:'(.+?)' )?in transition for event .+? in state node '.*?': (.*)$/;

/**
 * Whether a machine itself fails when it starts, rather than the input that was generated for it.
 */
export function isFailedStart(error: unknown, model: Model): error is FaultlineError {
  const { machine } = model.protocol;
  if (!(error instanceof FaultlineError) || machine === undefined) return false;
  if (assertsOtherEvent(error, machine.chart)) return true;
  return isReal(error) && !isAllMadeUp(machine) && !readsBrowser(model);
}

/**
 * Whether an error would also occur when the machine runs in its application, as opposed to being a
 * limit of the check.
 */
export function isReal(error: FaultlineError): boolean {
  return (error.code === 'FL203' || error.code === 'FL209') && platformNameIn(error) === undefined;
}

const undefinedName = /^([\w$]+) is not defined$/;

/** The global of a browser, such as `Audio`, whose absence has caused an error. */
function platformNameIn(error: FaultlineError): string | undefined {
  const name = undefinedName.exec(causeOf(error).detail)?.[1];
  return name !== undefined && isOfPlatform(name) ? name : undefined;
}

/**
 * Whether a machine has read the stubs for the browser's globals. An error may then be due to an
 * element that only the real page has.
 */
function readsBrowser(model: Model): boolean {
  return fixedSourcesOf(model).some((name) => name in emptyBrowser());
}

/** The kind of finding for an error of the machine. */
export function kindOf({ code }: FaultlineError): MachineFindingKind {
  return code === 'FL209' ? 'loops' : 'throws';
}

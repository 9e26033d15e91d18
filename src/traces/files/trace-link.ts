import { FaultlineError } from '../../base/errors.ts';
import {
  runTimingOf,
  withProbedHorizon,
  withRunTiming,
} from '../../engine/system/time/clock-probe.ts';
import { isCounted, withoutUnused } from '../../protocol/faults.ts';
import { hasClocks, type Model } from '../../protocol/model.ts';
import { withChangedRoles, type Protocol } from '../../protocol/protocol.ts';
import {
  begin,
  branchOf,
  selectedNode,
  selectStep,
  tipOf,
  withCycle,
  type Run,
} from '../simulation/run.ts';
import { choicesTo, follow } from '../simulation/script.ts';
import { canonical, isSameData } from '../../protocol/plain-data.ts';
import type { Role } from '../../protocol/role.ts';
import { ModelStepper } from '../simulation/stepper.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { checkDigits } from './check-digits.ts';
import { withEarlierClockErrors } from './earlier-drift.ts';
import {
  rulesStampOf,
  withEarlierServers,
  withoutOrder,
  withStampedRules,
} from './earlier-servers.ts';
import {
  legacySettings,
  linkLengthMax,
  linkText,
  modelFor,
  settingsFor,
  settingsOf,
  type Link,
  type Settings,
} from './link.ts';
import { aboutProperty } from './trace-file.ts';
import { stretchMs } from '../../engine/system/action.ts';
import type { TraceProperty } from '../simulation/explain-trace.ts';

/** Makes the link to the current branch of a run, and to its selected step. */
export function linkToRun(settings: Settings, run: Run, lesson?: Link['lesson']): Link {
  return linkWith(settings, run, { ...choicesTo(tipOf(run)), lesson });
}

function linkWith(
  settings: Settings,
  run: Run,
  { initial, choices, lesson }: Pick<Link, 'initial' | 'choices' | 'lesson'>,
): Link {
  const { model } = tipOf(run);
  const { tick } = runTimingOf(model);
  const serverRules = rulesStampOf(model);
  return {
    settings,
    initial,
    choices,
    ...(tick !== undefined && { tick }),
    ...(serverRules !== undefined && { serverRules }),
    selected: selectedNode(run).depth,
    cycleStart: run.cycles.get(run.tip)?.start,
    check: digitsOf(run),
    lesson,
  };
}

/** A checksum of the steps and the last state. */
function digitsOf(run: Run): string {
  const { path, state } = tipOf(run);
  const labels = path.flatMap(({ taken }) => taken?.label ?? []);
  return checkDigits(canonical([labels, state], 'a link'));
}

/**
 * Makes the link to a trace.
 *
 * Cost: one expansion of each state in the trace.
 *
 * @param spec - The name of the protocol in the lab.
 * @returns Undefined if a link can't describe the model, for example because its network has
 *   another order, or if a chart throws an error in a step next to the trace.
 */
export function linkToTrace(
  { model, initial, steps, cycle }: Trace,
  spec: string,
): Link | undefined {
  const { settings, isExact } = settingsOf(model, spec);
  if (!isExact) return undefined;
  const followed = follow(begin(new ModelStepper(model), initial), {
    // An action can lead to several states.
    steps: steps.map(({ action, state }) =>
      stretchMs(action) === undefined
        ? (one) => isSameData(one.action, action) && isSameData(one.state, state)
        : action,
    ),
  });
  if (followed.steps < steps.length) return undefined;
  const { session } = followed;
  // This stepper has expanded only the states of the trace, so it numbers actions as a stepper that
  // opens the link will.
  const [start, ...choices] = branchOf(session).map(({ choice }) => choice);
  const run = cycle === undefined ? session : withCycle(session, cycle);
  return linkWith(settings, run, { initial: start ?? 0, choices, lesson: undefined });
}

/**
 * Makes the link to a trace as text: `#two-phase-commit/tiny?t=0.3.1a&k=9c20f1`.
 *
 * @param spec - The name of the protocol in the lab.
 * @returns Undefined if no link can hold the trace, or the lab can't show it.
 */
export function linkTextTo(trace: Trace, spec: string): string | undefined {
  // Each step takes at least two characters, so longer traces can be rejected early.
  if (2 * trace.steps.length > linkLengthMax) return undefined;
  const link = linkToTrace(trace, spec);
  const text = link && linkText(link);
  return text === undefined || text.length > linkLengthMax ? undefined : text;
}

/** The run of a link. */
export interface OpenedLink {
  /** The settings of the link that are still valid. */
  readonly settings: Settings;
  readonly session: Run;
  /** An error for each part of the link that could not be restored. */
  readonly problems: readonly FaultlineError[];
}

/** Opens a link as far as the current version of the protocol allows. */
export function openLink(given: Protocol, link: Link): OpenedLink {
  const protocol = link.serverRules ? withStampedRules(given, link.serverRules) : given;
  const opened = openWithRoles(protocol, link);
  const { crash, pause, partition } = link.settings.budgets;
  if (opened.problems.length === 0 || (crash ?? pause ?? partition) === undefined) return opened;
  const earlier = openWithRoles(withoutSparing(protocol), link);
  const isLonger = tipOf(earlier.session).depth > tipOf(opened.session).depth;
  return earlier.problems.length === 0 || isLonger ? earlier : opened;
}

/**
 * The protocol without its faults of `max: 0`, which only limit the processes that an added fault
 * can affect. Old links assume that an added fault can affect any process.
 */
function withoutSparing(protocol: Protocol): Protocol {
  return { ...protocol, faultsFor: (parameters) => withoutUnused(protocol.faultsFor(parameters)) };
}

/** Opens a link with the present parameters and roles, or else with earlier ones. */
function openWithRoles(protocol: Protocol, link: Link): OpenedLink {
  const opened = runOfLink(protocol, link);
  const legacy = legacySettings(protocol, link.settings);
  if (opened.problems.length === 0) return opened;
  const older = legacy && runOfLink(protocol, { ...link, settings: legacy });
  if (older?.problems.length === 0) return older;
  return (
    withMissedClocks(protocol, link, opened) ??
    withEarlierDrift(protocol, link, opened) ??
    upToHorizon(protocol, link, opened) ??
    (link.serverRules === undefined ? withoutStamp(protocol, link, opened) : undefined) ??
    opened
  );
}

/** Opens a link that has no `serverRules`, by trying earlier rules for its roles and servers. */
function withoutStamp(protocol: Protocol, link: Link, opened: OpenedLink): OpenedLink | undefined {
  return (
    withEarlierRoles(protocol, link, opened, withoutGivingUp) ??
    withEarlierRoles(protocol, link, opened, withoutSuspicion) ??
    withEarlierRoles(protocol, link, opened, withoutOrder) ??
    withEarlierRoles(protocol, link, opened, (role) => withoutOrder(withoutSuspicion(role))) ??
    onEarlierServers(link, opened)
  );
}

/**
 * Opens a link with clocks turned on. This is needed if the run first reads the clock after a long
 * wait, so that the short test for clock reads has missed it.
 */
function withMissedClocks(
  protocol: Protocol,
  link: Link,
  opened: OpenedLink,
): OpenedLink | undefined {
  const { model } = selectedNode(opened.session);
  if (model.time.timeouts !== 'timed' || hasClocks(model)) return undefined;
  const timing = { tick: link.tick, readsClock: true };
  const clocked = runOfLink(protocol, link, (plain) => withRunTiming(plain, timing));
  return clocked.problems.length === 0 ? clocked : undefined;
}

/**
 * Opens an old link that assumes more clock errors than the fault budgets allow now. The extra
 * errors change the indices of initial states and steps.
 */
function withEarlierDrift(
  protocol: Protocol,
  link: Link,
  opened: OpenedLink,
): OpenedLink | undefined {
  const { model } = selectedNode(opened.session);
  if (model.faults.drift === undefined || !isCounted(model, 'drift')) return undefined;
  const timings = [
    (plain: Model) => withRunTiming(plain, link),
    (plain: Model) => withRunTiming(plain, { tick: link.tick, readsClock: true }),
    withProbedHorizon,
  ];
  return timings
    .map((timed) => runOfLink(protocol, link, (plain) => withEarlierClockErrors(timed(plain))))
    .find(({ problems }) => problems.length === 0);
}

/**
 * Opens an old link that assumes a default limit on ticks. At that limit, an idle state had no tick
 * among its actions, which changes their indices.
 */
function upToHorizon(protocol: Protocol, link: Link, opened: OpenedLink): OpenedLink | undefined {
  if (selectedNode(opened.session).stepper.model.clocks === undefined) return undefined;
  const earlier = runOfLink(protocol, link, withProbedHorizon);
  return earlier.problems.length === 0 ? earlier : undefined;
}

function withoutSuspicion(role: Role): Role {
  return role.suspectsPaused === true ? { ...withoutGivingUp(role), suspectsPaused: false } : role;
}

function withoutGivingUp(role: Role): Role {
  return role.givesUpOn === undefined ? role : { ...role, givesUpOn: undefined };
}

/** Opens a link whose steps are only possible with an earlier version of a ready-made server. */
function onEarlierServers(link: Link, opened: OpenedLink): OpenedLink | undefined {
  return withEarlierServers(selectedNode(opened.session).stepper.model)
    .flatMap((protocol) => [protocol, withChangedRoles(protocol, withoutSuspicion)])
    .map((protocol) => runOfLink(protocol, link))
    .find(({ problems }) => problems.length === 0);
}

/**
 * Opens a link that was made before the roles of its protocol had `suspectsPaused`, `givesUpOn`, or
 * connections that keep their order. Each of these features changes the indices of the link's
 * steps.
 */
function withEarlierRoles(
  protocol: Protocol,
  link: Link,
  opened: OpenedLink,
  earlierRole: (role: Role) => Role,
): OpenedLink | undefined {
  const { stepper } = selectedNode(opened.session);
  const roles = Object.values(protocol.rolesFor(stepper.model.parameters));
  if (roles.every((role) => earlierRole(role) === role)) return undefined;
  const earlier = runOfLink(withChangedRoles(protocol, earlierRole), link);
  if (earlier.problems.length > 0) return undefined;
  const steps = branchOf(earlier.session).flatMap(({ taken }) => taken?.action ?? []);
  const { session } = follow(begin(stepper, link.initial), { steps, cycleStart: link.cycleStart });
  if (branchOf(session).length < branchOf(earlier.session).length) return undefined;
  return { ...earlier, session: selectStep(session, link.selected) };
}

function runOfLink(
  protocol: Protocol,
  link: Link,
  change = (model: Model) => withRunTiming(model, link),
): OpenedLink {
  const { initial, choices, selected, cycleStart, check } = link;
  const [size] = Object.keys(protocol.sizes);
  const { spec } = link.settings;
  const { stepper, settings, problems } = firstValid(
    (one) => change(modelFor(protocol, one)),
    [link.settings, { ...link.settings, size }, settingsFor(spec, size)],
    choices.length > 0,
  );
  const { session, steps, problem } = follow(begin(stepper, initial), {
    steps: choices,
    cycleStart,
  });
  const stopped = (): FaultlineError | undefined => {
    if (problem instanceof FaultlineError) return problem;
    if (stepper.starts[initial] === undefined) {
      return changed(`there is no initial state ${initial + 1}`);
    }
    const { length } = choices;
    if (steps < length) {
      return changed(`only ${steps} of its ${length} steps can be replayed`);
    }
    const isSame = check === undefined || length === 0 || check === digitsOf(session);
    return isSame ? undefined : changed('its steps lead to other states');
  };
  return {
    settings,
    session: selectStep(session, selected),
    problems: [...problems, ...[stopped()].filter((one) => one !== undefined)],
  };
}

function changed(what: string): FaultlineError {
  return new FaultlineError(
    'FL503',
    `The link was made with another version of the protocol: ${what}.`,
    'check the current protocol again to get a new link.',
  );
}

/**
 * Tries the settings in order, and returns a stepper for the first that make a valid model, with
 * the errors of those before. Throws if the last settings are invalid too.
 */
function firstValid(
  modelOf: (settings: Settings) => Model,
  [settings, ...others]: readonly [Settings, ...Settings[]],
  isChecked: boolean,
): Pick<OpenedLink, 'settings' | 'problems'> & { readonly stepper: ModelStepper } {
  try {
    // The steps were already checked when the link was made, so recheck fewer of them.
    const recheck = isChecked ? { recheckFirst: 0 } : undefined;
    const stepper = new ModelStepper(modelOf(settings), recheck);
    return { stepper, settings, problems: [] };
  } catch (error) {
    const [next, ...rest] = others;
    if (!(error instanceof FaultlineError) || next === undefined) throw error;
    const { code, problem, fix } = error;
    const invalid = `The settings in the link are not valid. ${problem}`;
    return {
      ...firstValid(modelOf, [next, ...rest], isChecked),
      problems: [new FaultlineError(code, invalid, fix)],
    };
  }
}

/** The trace of a link, and the property that it violates. */
export interface Linked {
  readonly trace: Trace;
  readonly violated: TraceProperty | undefined;
}

/**
 * Rebuilds the trace of a link.
 *
 * @throws FaultlineError `FL1xx` for an invalid choice, `FL503` if the protocol has changed.
 */
export function traceOfLink(protocol: Protocol, link: Link): Linked {
  const { session, problems } = openLink(protocol, link);
  if (problems[0] !== undefined) throw problems[0];
  const { stepper } = selectedNode(session);
  const branch = branchOf(session);
  const path = branch.map(({ slots }) => slots);
  const actions = branch.flatMap(({ taken }) => taken?.action ?? []);
  const declared = session.cycles.get(session.tip);
  const found = stepper.violatedBy({ path, actions, cycleStart: declared?.start });
  const cycle = found === undefined ? declared : found.cycle;
  return {
    trace: { ...stepper.trace(path, actions), ...(cycle && { cycle }) },
    violated: found && aboutProperty(found.name, found.property),
  };
}

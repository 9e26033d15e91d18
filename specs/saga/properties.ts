import { monitor, observer, processIds, propertiesFor, strong, weak } from '#faultline';
import type { ProcessId, Received, ViewOf } from '#faultline';
import { assign, setup } from 'xstate';
import type { Effect, Entry, Ledger, Mode, roles } from './spec.ts';

/** A process that has the log of a saga. */
interface Logged {
  readonly id: ProcessId;
  readonly context: { readonly mode: Mode };
}

/** A service, with its ledger of sagas. */
interface Serving {
  readonly context: { readonly ledger: Ledger };
}

/** Whether each finished saga has all its effects, and each aborted one has none. */
export function areAtomic(sagas: readonly Logged[], services: readonly Serving[]): boolean {
  return sagas.every(({ id, context: { mode } }) => {
    if (mode === 'done') return entriesOf(services, id).every(isInEffect);
    return mode !== 'aborted' || !entriesOf(services, id).some(isInEffect);
  });
}

/** Whether the outcome of each finished saga is the same as before. */
export function areStable(before: readonly Logged[], after: readonly Logged[]): boolean {
  return before.every(
    ({ context: { mode } }, index) => !isOver(mode) || after[index]?.context.mode === mode,
  );
}

/**
 * Whether no service has executed a step on top of the effect of another saga that can still be
 * compensated.
 */
export function areIsolated(
  sagas: readonly Logged[],
  before: readonly Serving[],
  after: readonly Serving[],
): boolean {
  return before.every(({ context: { ledger } }, index) => {
    const later = after[index]?.context.ledger ?? {};
    const isAsked = Object.keys(later).some(
      (saga) => later[saga] === 'executed' && ledger[saga] !== 'executed',
    );
    return (
      !isAsked ||
      sagas.every(({ id, context: { mode } }) => ledger[id] !== 'executed' || mode === 'done')
    );
  });
}

/** What each service knows about a saga, in the order of the steps. */
export function entriesOf(
  services: readonly Serving[],
  saga: ProcessId,
): readonly (Entry | undefined)[] {
  return services.map(({ context }) => context.ledger[saga]);
}

/** Whether others can see an effect of the step. */
function isInEffect(entry: Entry | undefined): boolean {
  return entry === 'executed' || entry === 'confirmed';
}

/** Whether a saga has started, but not finished. */
export function isUnderWay(mode: Mode): boolean {
  return mode === 'forward' || mode === 'compensating';
}

function isOver(mode: Mode): boolean {
  return mode === 'done' || mode === 'aborted';
}

/** The last effect of each step of each saga. */
type Effects = Readonly<Record<string, Effect['type']>>;

const once = observer<{ readonly effects: Effects }>(
  { effects: {} },
  {
    executed: ({ effects }, effect: Received<Effect>) =>
      effects[stepOf(effect)] === undefined && {
        effects: { ...effects, [stepOf(effect)]: 'executed' },
      },
    compensated: ({ effects }, effect: Received<Effect>) =>
      effects[stepOf(effect)] === 'executed' && {
        effects: { ...effects, [stepOf(effect)]: 'compensated' },
      },
  },
);

function stepOf({ from, saga }: Received<Effect>): string {
  return `${saga} at ${from}`;
}

const reverse = (services: readonly ProcessId[]) =>
  observer<{
    readonly services: readonly ProcessId[];
    /** The earliest step of each saga that was compensated. */
    readonly undoneFrom: Readonly<Record<ProcessId, number>>;
  }>(
    { services, undoneFrom: {} },
    {
      compensated: ({ undoneFrom }, { from, saga }: Received<Effect>) => {
        const step = services.indexOf(from);
        const isEarlier = step < (undoneFrom[saga] ?? services.length);
        return isEarlier && { undoneFrom: { ...undoneFrom, [saga]: step } };
      },
    },
  );

/** Properties of the order in which steps take effect. */
export const monitors = ({ services }: { readonly services: number }) => ({
  exactlyOnceEffect: monitor(
    'each step is executed at most once, and then compensated at most once',
    once,
    { harm: 'a step takes effect twice', source: 'GS' },
  ),
  reverseOrder: monitor(
    'the steps of a saga are compensated from last to first',
    reverse(processIds('service', services)),
    { harm: 'steps are undone out of order', source: 'GS' },
  ),
});

const chart = setup({
  types: {
    context: {} as {
      /** For each service: the sagas whose steps are in effect there, in the order of execution. */
      readonly written: Readonly<Record<ProcessId, readonly ProcessId[]>>;
    },
    events: {} as Received<Effect>,
    tags: {} as 'violation',
  },
  guards: {
    isOverwritten: ({ context: { written }, event: { from, saga } }) => {
      const sagas = written[from] ?? [];
      return sagas.includes(saga) && sagas.at(-1) !== saga;
    },
  },
  actions: {
    recordExecution: assign({
      written: ({ context: { written }, event: { from, saga } }) => ({
        ...written,
        [from]: [...(written[from] ?? []), saga],
      }),
    }),
    removeExecution: assign({
      written: ({ context: { written }, event: { from, saga } }) => ({
        ...written,
        [from]: (written[from] ?? []).filter((other) => other !== saga),
      }),
    }),
    clearExecutions: assign({ written: {} }),
  },
}).createMachine({
  id: 'lostUpdate',
  context: { written: {} },
  initial: 'watching',
  states: {
    watching: {
      on: {
        executed: { actions: 'recordExecution' },
        compensated: [
          { guard: 'isOverwritten', target: 'violated', actions: 'clearExecutions' },
          { actions: 'removeExecution' },
        ],
      },
    },
    violated: { tags: 'violation' },
  },
});

/**
 * Not guaranteed: if two sagas change the same data and the first is compensated, the change of the
 * second is lost, too.
 *
 * Source: Richardson 2018, §4.3: lost updates.
 */
export const noLostUpdate = monitor(
  'no saga compensates a step that another one has overwritten',
  chart,
  { harm: 'an update is lost', source: 'against isolation, which GS gives up' },
);

type View = ViewOf<typeof roles>;

const { invariant, stepInvariant, reachable, leadsTo } = propertiesFor<typeof roles>();

/**
 * Pauses end, an orchestrator eventually gives up on a step, and repeated compensations are
 * eventually received and confirmed, even if the network loses messages. Other steps don't have to
 * arrive, because an orchestrator can give up on them.
 */
const fair = [
  ...(['comp', 'compOk'] as const).map((message) => strong({ kind: 'deliver', message })),
  weak({ kind: 'timeout', timer: 'retryTimeout' }),
  weak({ kind: 'timeout', timer: 'stepTimeout' }),
  weak('resume'),
];

/**
 * With a pivot, the steps from the pivot on have to arrive, too, because the orchestrator never
 * gives up on them.
 */
const fairToSteps = [
  ...fair,
  ...(['exec', 'ok', 'fail', 'confirm'] as const).map((message) =>
    strong({ kind: 'deliver', message }),
  ),
];

const beginsAndEnds = {
  whenever: (view: View) =>
    view.all('orchestrator').some(({ context }) => isUnderWay(context.mode)),
  eventually: (view: View) =>
    view.all('orchestrator').every(({ context }) => !isUnderWay(context.mode)),
};

/**
 * What a saga guarantees, what it doesn't, and situations that can occur. GS is Garcia-Molina &
 * Salem 1987.
 */
export const properties = {
  // Differs: GS describes the whole history, T1 … Tn or T1 … Tj Cj … C1. These properties are about
  // its end, and the monitors about its order.
  sagaAtomicity: invariant(
    'a saga that is done has all its effects, and an aborted saga has none',
    (view) => areAtomic(view.all('orchestrator'), view.all('service')),
    { harm: 'a saga is left half done', source: 'GS' },
  ),

  stability: stepInvariant(
    'the outcome of a saga never changes',
    (before, after) => areStable(before.all('orchestrator'), after.all('orchestrator')),
    { harm: 'a saga changes its outcome', source: 'GS' },
  ),

  // The other properties read the progress of a saga from its log, so they rely on this one.
  writesAhead: invariant(
    'a saga has logged its start before a step is requested, and its failure before a step is compensated',
    (view) =>
      view.all('orchestrator').every(({ id, context: { mode } }) => {
        const entries = entriesOf(view.all('service'), id);
        if (mode === 'idle') return entries.every((entry) => entry === undefined);
        return mode !== 'forward' || !entries.includes('compensated');
      }),
  ),

  finishes: leadsTo(
    'a saga that has started eventually finishes or aborts, if crashed processes restart',
    beginsAndEnds,
    {
      harm: 'a saga never finishes',
      source: 'GS',
      fairness: fair,
      assumes: ['restart'],
      asked: withoutPivot,
    },
  ),

  onlyForward: invariant(
    'a saga is never aborted after its pivot was executed',
    (view) =>
      view
        .all('orchestrator')
        .every(
          ({ id, context: { mode } }) =>
            !isInEffect(entriesOf(view.all('service'), id)[view.parameters.pivot - 1]) ||
            mode === 'forward' ||
            mode === 'done',
        ),
    { harm: 'a saga aborts after its pivot', source: 'Richardson 2018, §4.3', asked: withPivot },
  ),

  finishesForward: leadsTo(
    'a saga that has started eventually finishes, or aborts before its pivot, if crashed processes restart and repeated requests arrive',
    beginsAndEnds,
    {
      source: 'GS, forward recovery',
      fairness: fairToSteps,
      assumes: ['restart'],
      asked: withPivot,
    },
  ),

  // Not guaranteed: with two or more steps, others can see the first one before the last one is
  // executed.
  isolation: invariant(
    'the effects of a saga become visible all at once or not at all',
    (view) =>
      view.all('orchestrator').every(({ id }) => {
        const entries = entriesOf(view.all('service'), id);
        return new Set(entries.map(isInEffect)).size === 1;
      }),
    { harm: 'a half-done saga is visible', source: 'against isolation, which GS gives up' },
  ),

  // Not guaranteed: one of two sagas can build on effects of the other that may still be
  // compensated.
  noDirtyRead: stepInvariant(
    'no step builds on the effect of an unfinished saga',
    (before, after) =>
      areIsolated(before.all('orchestrator'), before.all('service'), after.all('service')),
    { harm: 'a step builds on dirty data', source: 'against isolation, which GS gives up' },
  ),

  canFinish: reachable('every saga is done', (view) => allIn(view, 'done')),

  canAbort: reachable(
    'every saga has aborted because the last step that can fail has failed',
    (view) =>
      allIn(view, 'aborted') &&
      view.all('orchestrator').every(({ id }) => {
        const entries = entriesOf(view.all('service'), id).slice(
          0,
          view.parameters.pivot || undefined,
        );
        const undone = entries.filter((entry) => entry === 'compensated');
        return undone.length === entries.length - 1 && entries.at(-1) === 'failed';
      }),
    { source: 'GS' },
  ),

  canUndoUnknown: reachable('a saga has aborted although all its steps were executed', (view) =>
    view
      .all('orchestrator')
      .some(
        ({ id, context: { mode } }) =>
          mode === 'aborted' &&
          entriesOf(view.all('service'), id).every((entry) => entry === 'compensated'),
      ),
  ),

  canUndoNothing: reachable(
    'a saga has aborted while a request for one of its steps is still in flight',
    (view) =>
      view.inFlight('exec').some(({ from, to }) => {
        const isHere = view.all('service').find(({ id }) => id === to);
        return isHere?.context.ledger[from] === 'tombstone' && modeOf(view, from) === 'aborted';
      }),
  ),

  canRecover: reachable(
    'every process is up again after a crash, and every saga is done',
    (view) =>
      view.faults.crashes > 0 && view.processes.every(({ alive }) => alive) && allIn(view, 'done'),
    { source: 'GS', needs: ['restart'], asked: (_, counted) => counted.crashes },
  ),
};

function withPivot({ pivot }: { readonly pivot: number }): boolean {
  return pivot > 0;
}

function withoutPivot({ pivot }: { readonly pivot: number }): boolean {
  return pivot === 0;
}

function modeOf(view: View, saga: string): Mode | undefined {
  return view.all('orchestrator').find(({ id }) => id === saga)?.context.mode;
}

function allIn(view: View, mode: Mode): boolean {
  return view.all('orchestrator').every(({ context }) => context.mode === mode);
}

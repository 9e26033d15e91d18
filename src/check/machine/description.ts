import type { AnyStateMachine } from 'xstate';
import { nodesOf } from '../../engine/statechart/chart.ts';
import {
  isTimerEffect,
  outlineWithCode,
  renamedOutline,
  type ChartOutline,
} from '../../engine/statechart/chart-outline.ts';
import { codeText } from '../../engine/functions/code-text.ts';
import { descriptorsOf } from '../../engine/functions/event-types.ts';
import { mayContain, refersTo } from '../../engine/functions/function-source.ts';
import { partsOf } from '../../engine/statechart/parts.ts';
import { isRecord } from '../../protocol/records.ts';
import type { DeclaredTypes } from './declared-types.ts';
import { describeActors, type DescribedActor, type FindLogic } from './described-actors.ts';
import { ignoredConfig } from './ignored-config.ts';
import { describeCode, findCompiled, type CodePart, type FindWritten } from './inline-code.ts';

/** What a page says about a machine, as plain data. None of it comes from running the machine. */
export interface MachineDescription {
  /** Identifies the machine. It is the same however many files import that machine. */
  readonly key: string;
  /** The machine's id, or the name under which it was found if it has no id. */
  readonly title: string;
  readonly outline: ChartOutline;
  /** The event types and wildcards that the machine handles. */
  readonly events: readonly string[];
  readonly actors: readonly DescribedActor[];
  /**
   * The machine's guards and actions, under keys such as `guard form.on.send`,
   * `actions form.on.send`, `entry form` and `exit form`.
   */
  readonly code: Readonly<Record<string, readonly CodePart[]>>;
  /**
   * Whether the machine has a context, an input and an output, each with the fields that its
   * configuration shows.
   */
  readonly data: Partial<Record<'context' | 'input' | 'output', readonly string[]>>;
  /**
   * The machine's types according to the TypeScript compiler. Undefined if the compiler wasn't run.
   */
  readonly types?: DeclaredTypes | undefined;
  /**
   * A sentence, without a period, for each key of XState 4 that the machine still has and XState 5
   * ignores.
   */
  readonly leftovers: readonly string[];
  readonly notes: Pick<AuthorNotes, 'about' | 'comments'>;
}

/** What only the source text says about a machine. */
export interface AuthorNotes {
  /** The doc comment of the machine. */
  readonly about?: string | undefined;
  /**
   * The doc comments on the machine's parts, by kind and name: `state form.editing`,
   * `transition form.on.send`, `guard isPaid`.
   */
  readonly comments: Readonly<Record<string, string>>;
  /**
   * The keys of each `after`, by the path of its state. A computed one has its brackets, as in
   * `[timeoutMs]`, and a spread is `...`.
   */
  readonly delays: ReadonlyMap<string, readonly string[]>;
  /**
   * For each state, by its path: the name of the variable that each of its `invoke`s has as `src`,
   * if any.
   */
  readonly invoked: ReadonlyMap<string, readonly (string | undefined)[]>;
}

/** The name and the origin of a machine, which the machine object itself doesn't tell. */
export interface MachineIdentity extends Pick<MachineDescription, 'key' | 'title'> {
  readonly notes?: AuthorNotes | undefined;
  /**
   * Whether the machine was created with generated arguments or environment variables, so that its
   * delays may not be real.
   */
  readonly isMadeUp?: boolean;
}

/** What only the user's files can tell about the functions of a machine. */
export interface CodeReader {
  readonly findWritten: FindWritten;
  readonly findLogic: FindLogic;
}

const withoutFiles: CodeReader = { findWritten: findCompiled, findLogic: () => undefined };

/**
 * Describes a machine, and all machines that it invokes or can spawn.
 *
 * @param identify - Gets a machine, and its name as an actor of another one.
 * @returns The machine itself first.
 * @throws FaultlineError `FL211` when an initial state does not exist.
 */
export function describeMachines(
  first: AnyStateMachine,
  identify: (machine: AnyStateMachine, actor: string | undefined) => MachineIdentity,
  { findWritten, findLogic }: CodeReader = withoutFiles,
): readonly MachineDescription[] {
  // The loop below also visits the child machines that `identifyChild` adds to this map.
  const family = new Map([[first.config, { machine: first, ...identify(first, undefined) }]]);
  const identifyChild = (machine: AnyStateMachine, actor: string) => {
    const child = family.get(machine.config) ?? { machine, ...identify(machine, actor) };
    family.set(machine.config, child);
    return child;
  };
  const descriptions: MachineDescription[] = [];
  for (const { machine, key, title, notes, isMadeUp = false } of family.values()) {
    const {
      delays = new Map<string, never>(),
      invoked = new Map<string, never>(),
      ...told
    } = notes ?? {};
    const named = describeActors(machine, renamedOutline(outlineWithCode(machine), title), {
      invoked,
      identifyChild,
      findLogic,
    });
    descriptions.push({
      key,
      title,
      outline: isMadeUp ? withoutMadeUpDelays(named.outline, machine, delays) : named.outline,
      events: [...new Set(descriptorsOf(machine.root))],
      actors: named.actors,
      code: describeAllCode(machine, (kind, value) => {
        const { type, params } = (isMadeUp && isRecord(value) ? value : {}) as NamedCode;
        if (isRecord(params)) return { label: `${type}(…)`, hidden: [] };
        const part = describeCode(kind, value, findWritten);
        return named.spawns.has(value)
          ? { ...part, label: `spawn ${named.spawns.get(value)}` }
          : part;
      }),
      data: dataIn(machine),
      leftovers: ignoredConfig(machine).flatMap(({ severity, detail }) =>
        severity === 'note' ? (detail ?? []) : [],
      ),
      notes: { comments: {}, ...told },
    });
  }
  return descriptions;
}

interface NamedCode {
  readonly type?: string;
  readonly params?: unknown;
}

function describeAllCode(
  machine: AnyStateMachine,
  describe: (kind: 'guard' | 'action', value: unknown) => CodePart,
): MachineDescription['code'] {
  const actions = (all: readonly unknown[]) =>
    all.filter((action) => !isTimerEffect(action)).map((action) => describe('action', action));
  const code: Record<string, readonly CodePart[]> = {};
  for (const { path, entry, exit } of nodesOf(machine)) {
    code[`entry ${path.join('.')}`] = actions(entry);
    code[`exit ${path.join('.')}`] = actions(exit);
  }
  for (const { name, transition } of partsOf(machine)) {
    if (transition === undefined) continue;
    const guard: unknown = transition.guard;
    code[`guard ${name}`] = guard === undefined ? [] : [describe('guard', guard)];
    code[`actions ${name}`] = actions(transition.actions);
  }
  return code;
}

function dataIn({ config }: AnyStateMachine): MachineDescription['data'] {
  const { context, output } = config as Readonly<Record<string, unknown>>;
  const fieldsIn = (value: unknown) =>
    typeof value === 'function'
      ? (codeText(value as () => unknown)?.keys ?? [])
      : Object.keys(isRecord(value) ? value : {});
  const isComputed = typeof context === 'function';
  const readsInput =
    isComputed && mayContain(context, ['input'], (node) => refersTo(node, 'input'));
  return {
    ...((isComputed || fieldsIn(context).length > 0) && { context: fieldsIn(context) }),
    ...(readsInput && { input: [] }),
    ...(output !== undefined && { output: fieldsIn(output) }),
  };
}

/** What a machine's page shows as the delay of an `after` transition if the delay is not known. */
export const unknownDelay = '(not known)';

/**
 * For a machine that was created with generated arguments: replaces each computed delay by its
 * expression in the source, such as `timeoutMs`.
 */
function withoutMadeUpDelays(
  outline: ChartOutline,
  { implementations }: AnyStateMachine,
  delays: AuthorNotes['delays'],
): ChartOutline {
  const arrows = outline.arrows.map((arrow) => {
    const { kind, source, trigger } = arrow;
    const written = delays.get(source) ?? [];
    const isReal =
      written.some((key) => key === trigger || Number(key) === Number(trigger)) ||
      Object.hasOwn(implementations.delays, trigger);
    if (kind !== 'after' || isReal) return arrow;
    const [computed, other] = written.filter((key) => key.startsWith('['));
    const isClear = computed !== undefined && other === undefined && !written.includes('...');
    return { ...arrow, trigger: isClear ? computed.slice(1, -1) : unknownDelay };
  });
  return { ...outline, arrows };
}

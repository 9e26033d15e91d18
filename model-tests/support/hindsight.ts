import { FaultlineError, type CheckRun, type Protocol } from '#faultline';

type Obsolete = NonNullable<ReturnType<Protocol['rolesFor']>[string]['obsolete']>;

/** The protocol in which these roles declare obsolete messages, and no other role does. */
export function withObsolete(
  protocol: Protocol,
  byRole: Readonly<Record<string, Obsolete>>,
): Protocol {
  const rolesFor: Protocol['rolesFor'] = (parameters) =>
    Object.fromEntries(
      Object.entries(protocol.rolesFor(parameters)).map(([name, role]) => [
        name,
        { ...role, obsolete: byRole[name] },
      ]),
    );
  return { ...protocol, rolesFor };
}

/**
 * Works out from a finished search, for each role, which messages never have an effect again.
 * Messages of a type that a property has read are left out.
 */
export function obsoleteInHindsight({
  system,
  model,
}: CheckRun): Readonly<Record<string, Obsolete>> {
  const read = system.stateSlots.queries
    .flatMap(({ asked }) => [...asked.values()])
    .flatMap(({ subject }) => (subject?.kind === 'messages' ? [subject.name] : []));
  const matters = new Set<string>();
  const known = new Set<string>();
  for (const [process, { role }] of model.processes.entries()) {
    for (const [text, hasEffect] of deliveriesAt(system, process)) {
      (hasEffect ? matters : known).add(`${role} ${text}`);
    }
  }
  const of =
    (role: string): Obsolete =>
    (_context, message, state) => {
      if (read.includes(undefined) || read.includes(message.type)) return false;
      const text = `${role} ${stateText(state)} ${dataText(message)}`;
      return known.has(text) && !matters.has(text);
    };
  return Object.fromEntries(model.processes.map(({ role }) => [role, of(role)]));
}

/** For each state of a chart and each message, whether the message has an effect there or later. */
function* deliveriesAt(system: CheckRun['system'], process: number): Generator<[string, boolean]> {
  const { stateSlots, moves } = system;
  const { tables, messageTable } = stateSlots;
  const table = stateSlots.processes[process]!;
  const nodeOf = (value: number) => {
    const { alive, state } = table.local(stateSlots.pair(process, value).local);
    return `${alive ? '' : 'down '}${stateText(state.snapshot)}`;
  };
  const earlier = new Map<string, Set<string>>();
  const locals = new Map<number, string>();
  const messages = new Set<number>();
  for (let value = 0; value < tables.valueCount(process); value += 1) {
    const node = nodeOf(value);
    locals.set(stateSlots.pair(process, value).local, node);
    for (const item of stateSlots.itemsAt(process, value))
      messages.add(messageTable.messageOf(item));
    const run = tables.runs[tables.slotBase[process]! + value]!;
    for (const { own } of run < 0 ? [] : moves.arena.moves(run)) {
      earlier.set(nodeOf(own), (earlier.get(nodeOf(own)) ?? new Set<string>()).add(node));
    }
  }
  for (const message of messages) {
    const { trigger, event } = messageTable.message(message);
    const hasEffect = (local: number) => {
      const { alive, paused } = table.local(local);
      if (!alive || paused) return false;
      try {
        const { next, step } = table.take(local, trigger);
        const { emissions, timersStarted, actorsStarted } = step;
        return next !== local || emissions.length + timersStarted.length + actorsStarted.length > 0;
      } catch (error) {
        if (error instanceof FaultlineError) return true;
        throw error;
      }
    };
    const live = new Set([...locals].filter(([local]) => hasEffect(local)).map(([, node]) => node));
    for (const node of live) for (const before of earlier.get(node) ?? []) live.add(before);
    for (const node of locals.values()) yield [`${node} ${dataText(event)}`, live.has(node)];
  }
}

const stateTexts = new WeakMap<object, string>();

function stateText(snapshot: object): string {
  const { value, context } = snapshot as { readonly value: unknown; readonly context: unknown };
  if (!stateTexts.has(snapshot)) stateTexts.set(snapshot, dataText([value, context]));
  return stateTexts.get(snapshot)!;
}

function dataText(data: unknown): string {
  return JSON.stringify(data, (_, part: unknown) =>
    typeof part === 'object' && part !== null && !Array.isArray(part)
      ? Object.fromEntries(Object.entries(part).sort(([one], [other]) => (one < other ? -1 : 1)))
      : part,
  );
}

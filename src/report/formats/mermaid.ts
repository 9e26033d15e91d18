import type { TraceExplanation, TraceProperty } from '../../traces/simulation/explain-trace.ts';
import { foldsOf, runsByStep } from '../idle-rounds.ts';
import { reasonsOf, type Reasons } from '../reasons.ts';
import type { Envelope } from '../../protocol/role.ts';
import { eventText } from '../../engine/system/action.ts';
import { stepsOf, type TakenStep } from '../../traces/simulation/step.ts';
import type { Trace, TraceCycle } from '../../engine/verdict/trace.ts';
import { clockTexts, cycleText, fairnessTexts, inputTexts, startTexts } from '../step-text.ts';
import { strokeOf } from '../step-words.ts';
import { mermaidText, onOneLine, wrap } from '../text-layout.ts';
import { outcomeText, readSentence } from '../text/trace-text.ts';
import { describeStep } from '../step-description.ts';

/** A participant of the diagram: a process, and the name by which the lines refer to it. */
interface Participant {
  readonly process: string;
  readonly name: string;
}

/**
 * Writes a trace and its explanation as a Mermaid sequence diagram. The public `mermaidSequence`
 * calls it.
 */
export function wordMermaid(
  trace: Trace,
  property: TraceProperty | undefined,
  explanation: TraceExplanation,
): string {
  const reasons = reasonsOf(explanation);
  const foldAt = runsByStep(foldsOf(trace, reasons));
  const { start, cycle } = trace;
  const steps = stepsOf(trace);
  const participants = participantsOf(start.processes.map(({ id }) => id));
  const names = new Map(participants.map(({ process, name }) => [process, name]));
  const allParticipants = [...new Set([participants[0]?.name, participants.at(-1)?.name])].join(
    ',',
  );
  const initially = [
    ...startTexts(start),
    ...inputTexts(trace),
    ...clockTexts(trace),
    ...reasons.observedIn(0),
  ];
  const read = readSentence(trace, property, explanation);
  const lines = [
    ...participants.map(participantLine),
    ...(initially.length === 0 ? [] : [noteLine(allParticipants, ['Initially', ...initially])]),
    ...steps.flatMap((step, index) => {
      const fold = foldAt.get(step.depth);
      if (fold !== undefined)
        return fold.from < step.depth
          ? []
          : noteLine(allParticipants, [`${fold.from}-${fold.until}: ${fold.text}`]);
      return [
        ...(cycle?.start === index ? ['loop forever'] : []),
        ...stepLines(step, { names, allParticipants }, reasons),
        ...step.cutOff.map((message) => cutOffLine(message, names)),
      ];
    }),
    ...(cycle === undefined ? [] : cycleLines(cycle, steps.length, allParticipants)),
    ...(read === '' ? [] : [noteLine(allParticipants, [read])]),
    ...(property === undefined
      ? []
      : [
          noteLine(allParticipants, [
            outcomeText(property, explanation.told?.violatedAt ?? steps.length, cycle),
          ]),
        ]),
  ];
  return ['sequenceDiagram', ...lines.map((line) => `  ${line}`), ''].join('\n');
}

/**
 * The lines that close the `loop` block of a trace's cycle, with a note on why the cycle is fair.
 */
function cycleLines(cycle: TraceCycle, steps: number, over: string): readonly string[] {
  const end = cycle.start < steps ? ['end'] : [];
  return [...end, noteLine(over, [cycleText(cycle, steps), ...fairnessTexts(cycle)])];
}

/** Mermaid's keywords for sequence diagrams, which it recognizes in upper or lower case. */
const reserved = new Set(
  (
    'accdescr acctitle activate actor alt and as autonumber box break create critical deactivate ' +
    'destroy details else end left link links loop note off opt option over par par_over ' +
    'participant properties rect right sequencediagram title'
  ).split(' '),
);

function participantsOf(processes: readonly string[]): readonly Participant[] {
  return processes.map((process, index) => {
    const isPlain = /^[a-z]\w*$/i.test(process) && !/^process_\d+$/.test(process);
    const isFree = isPlain && !reserved.has(process.toLowerCase());
    return { process, name: isFree ? process : `process_${index + 1}` };
  });
}

function participantLine({ process, name }: Participant): string {
  return `participant ${name}${name === process ? '' : ` as ${mermaidText(process)}`}`;
}

interface Naming {
  readonly names: ReadonlyMap<string, string>;
  /** The first and the last participant, for a `Note over` that spans the whole diagram. */
  readonly allParticipants: string;
}

function stepLines(step: TakenStep, naming: Naming, reasons: Reasons): readonly string[] {
  const { action } = step.taken;
  const at =
    'process' in action ? (naming.names.get(action.process) as string) : naming.allParticipants;
  const { label, effects } = describeStep(step, { detail: 'note', reasons });
  // "5 500 ms pass" would read as one number.
  const text = `${step.depth}${/^\d/.test(label) ? ':' : ''} ${label}`;
  const changed = effects.map((effect) => effect.text);
  if (!('from' in action)) return [noteLine(at, [text, ...changed])];
  const from = naming.names.get(action.from) as string;
  const arrow = `${from} ${arrowOf(step)} ${at}: ${mermaidText(text)}`;
  return changed.length === 0 ? [arrow] : [arrow, noteLine(at, changed)];
}

function cutOffLine(message: Envelope, names: Naming['names']): string {
  const { from, to } = message;
  const text = `${onOneLine(eventText({ ...message }))}, cut off by the partition`;
  return `${names.get(from)} -x ${names.get(to)}: ${mermaidText(text)}`;
}

/** Mermaid's arrow for a step. The arrow has no head if the message is still in flight. */
function arrowOf(step: TakenStep): string {
  const { line, end } = strokeOf(step);
  return `${line === 'solid' ? '-' : '--'}${{ head: '>>', cross: 'x', open: '>' }[end]}`;
}

const noteWidth = 40;

/** A Mermaid note, wrapped so that it hardly widens the diagram. */
function noteLine(over: string, texts: readonly string[]): string {
  const lines = texts.flatMap((text) => wrap(text, noteWidth));
  return `Note over ${over}: ${lines.map(mermaidText).join('<br/>')}`;
}

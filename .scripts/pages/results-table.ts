// The tables of results in the README and in the index of the specs: the recorded result of size
// `full` of each main protocol, and what breaks the protocol.
import { modelOf, type Protocol } from '#faultline';
import { code, codes, groupedDigits, plain, table } from '../../src/docgen/markdown.ts';
import { verdictsIn } from '../../src/docgen/recorded.ts';
import { faultKinds } from '../../src/protocol/faults.ts';
import { showsWitness } from '../../src/protocol/property-scopes.ts';
import { mainSpecs } from '../../model-tests/support/every-spec.ts';
import { doubtsOn, recordOf, resultIn } from '../../model-tests/support/results.ts';

/** The mutation that a row shows if no fault is known to break its protocol. */
const mistakes: Readonly<Record<string, string>> = { 'vector-clocks': 'increment-without-merge' };

/** What a short row says if size `full` verifies all its properties, in place of one of them. */
const headlines: Readonly<Record<string, string>> = {
  raft: 'all five guarantees of its paper, for 3 servers, 3 candidates, 4 terms, 2 entries and any number of crashes',
};

/** How many further properties a row names. */
const namesMax = 4;

/** One short line for each main protocol. */
export function shortResultsTable(): string {
  const rows = mainSpecs.map((protocol) => {
    const { id, title, properties } = protocol;
    const { cause, property } = breakOf(protocol);
    const claimed = verdictsIn(recordOf(id).verdicts!.full!).filter(
      ({ name }) => name === property || id in headlines,
    );
    for (const { name, verdict } of claimed)
      if (!verdict.startsWith('holds'))
        throw new Error(`Size full of ${id} doesn't verify "${name}".`);
    const isProof = claimed.every(({ verdict }) => verdict === 'holds');
    return [
      `[${title.replace(/ and .*/, '')}](specs/${id}/README.md)`,
      `${plain(headlines[id] ?? properties[property]!.says)}${isProof ? '' : ' †'}`,
      statesText(id),
      plain(cause),
    ];
  });
  return table(['protocol', 'what holds', 'states', 'what breaks it'], rows)!;
}

/**
 * One row for each main protocol, with its model and its commands.
 *
 * @throws Error if size `full` doesn't verify the property that the row's fault or mistake breaks.
 */
export function resultsTable(): string {
  const head = ['protocol', 'what holds', 'model', 'states', 'time', 'what breaks it'];
  return table(head, mainSpecs.map(rowOf))!;
}

/** The search by rounds counts nodes. It reports their moves, but no depth. */
function statesText(id: string): string {
  const { distinct, generated, depth } = resultIn(id, 'full');
  return `${groupedDigits(distinct)}${depth === 0 && generated > 0 ? ' nodes' : ''}`;
}

function rowOf(protocol: Protocol): readonly string[] {
  const { id, title, sizeDescriptions } = protocol;
  const { cpuSeconds } = resultIn(id, 'full');
  const { cause, property, options } = breakOf(protocol);
  const withCommand = (text: string, words: string) =>
    `${plain(text)}<br />${code(`npx faultline check ${id} ${words}`)}`;
  return [
    `[${title}](${id}/README.md)`,
    holdsText(protocol, property),
    withCommand(sizeDescriptions!.full!, '--size full'),
    statesText(id),
    `${Math.round(cpuSeconds)}\u00A0s`,
    withCommand(cause, options),
  ];
}

/**
 * The fault or mistake that breaks a protocol, the property that it violates, and the options that
 * show the counterexample.
 */
function breakOf(protocol: Protocol) {
  const known = protocol.limitsFor?.(modelOf(protocol).parameters)?.brokenBy;
  if (known !== undefined) {
    const { fault, property, options } = known;
    const cause = `one ${faultKinds[fault].noun[0]}`;
    return { cause, property, options: `${options} --only ${property}` };
  }
  const mutation = mistakes[protocol.id]!;
  const { says, violates } = protocol.mutations[mutation]!;
  return { cause: says, property: violates, options: `--mutation ${mutation}` };
}

/**
 * The sentence of one property, the names of other guarantees, and the guarantees that fail. None
 * has a doubt.
 */
function holdsText({ id, properties, promises = [] }: Protocol, first: string): string {
  const recorded = recordOf(id).verdicts!.full!;
  const guarantees = verdictsIn(recorded).filter(
    ({ name }) => !showsWitness(properties[name]!.kind) && doubtsOn(name, recorded).length === 0,
  );
  const namesWith = (...verdicts: readonly string[]) =>
    guarantees.filter(({ verdict }) => verdicts.includes(verdict)).map(({ name }) => name);
  const holding = namesWith('holds', 'holds in bounds');
  const violated = namesWith('violated');
  if (!holding.includes(first)) throw new Error(`Size full of ${id} doesn't verify "${first}".`);
  const others = [...new Set([...promises.flatMap((one) => one.properties), ...holding])].filter(
    (name) => name !== first && holding.includes(name),
  );
  const scope = namesWith('holds in bounds').length > 0 ? 'In bounds: ' : '';
  const more = others.length > namesMax ? ` and ${others.length - namesMax} more` : '';
  const failing = violated.length > 0 ? `<br />Fails, as expected: ${codes(violated)}` : '';
  return `${scope}${plain(properties[first]!.says)}. Also ${codes(others.slice(0, namesMax))}${more}.${failing}`;
}

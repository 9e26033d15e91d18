import type { Protocol } from '#faultline';
import { code, codes, folded, joined, table } from '../../src/docgen/markdown.ts';
import { excusingFaults, mostOf } from '../../src/protocol/premises.ts';
import { linkTextTo } from '../../src/traces/files/trace-link.ts';
import {
  checkRow,
  faultRows,
  survivalOf,
  wrongCells,
  type CheckedRow,
  type ExpectedRow,
  type FaultRow,
  type Survival,
} from '../../model-tests/support/survival.ts';

/**
 * Checks a bundled spec under every fault, and makes its table "What does it survive?". Faults with
 * the same outcome share a row. A second table has a command that replays each violation. The site
 * makes it a link to the lab.
 *
 * @throws Error if a result differs from the cell that the spec expects.
 */
export async function survivalSection(protocol: Protocol): Promise<string> {
  const survival = await survivalOf(protocol);
  const rows = new Map<string, { readonly faults: string[]; readonly cells: readonly string[] }>();
  const runs: (readonly string[])[] = [];
  for (const name of Object.keys(faultRows) as FaultRow[]) {
    const row = survival.rows[name];
    const isApplicable = !('inapplicable' in row);
    const { title, flags } = { ...faultRows[name], ...row };
    const { cells, violations } = isApplicable
      ? await outcomeOf(protocol, survival, name)
      : { cells: ['doesn’t apply', '', row.inapplicable], violations: [] };
    const fault = isApplicable && flags !== '' ? `**${title}** ${code(flags)}` : `**${title}**`;
    const key = JSON.stringify([cells, violations]);
    const { faults = [] } = rows.get(key) ?? {};
    rows.set(key, { faults: [...faults, fault], cells });
    if (faults.length > 0) continue;
    for (const [link, some] of Map.groupBy(violations, (one) => one.link)) {
      const replay = code(`npx faultline replay '${link}'`);
      runs.push([title, codes(some.map(({ property }) => property)), replay]);
    }
  }
  const { flags, moreFlags } = survival;
  const more = moreFlags === undefined ? '' : ` Some properties also need ${code(moreFlags)}.`;
  const lines = [...rows.values()].map(({ faults, cells }) => [faults.join('<br />'), ...cells]);
  const replays = table(['fault', 'what breaks', 'command'], runs);
  return joined(
    `Each row runs ${code(`npx faultline check ${protocol.id} ${flags} --keep-going`)}, with the row's options added or changed.${more}`,
    table(['fault', 'what holds', 'what breaks', 'why'], lines),
    replays && folded('Replay these violations', replays),
  );
}

async function outcomeOf(protocol: Protocol, survival: Survival, name: FaultRow) {
  const checked = await checkRow(protocol, survival, name);
  const wrong = wrongCells(survival, name, checked);
  if (wrong.length > 0) throw new Error(`${protocol.id}, row "${name}": ${wrong.join('; ')}`);
  const {
    because = checked.model.included?.join(' ') ?? '',
    breaks,
    breaksLarger = [],
  } = survival.rows[name] as ExpectedRow;
  const always = name === 'none' ? [] : (survival.rows.none as ExpectedRow).breaks;
  const unlisted = [
    ...always,
    ...breaksLarger,
    ...((survival.rows.none as ExpectedRow).breaksLarger ?? []),
  ];
  const properties = checked.properties.filter((property) => !unlisted.includes(property.name));
  const violations = properties
    .filter((property) => breaks.includes(property.name))
    .map(({ name: property, trace }) => {
      const link = trace && linkTextTo(trace, protocol.id);
      if (link === undefined)
        throw new Error(`${protocol.id}, row "${name}": ${property} has no link.`);
      return { property, link };
    });
  const broken = violations.map(({ property }) => code(property));
  if (breaksLarger.length > 0) broken.push(`in a larger model ${codes(breaksLarger)}`);
  const also = always.length === 0 ? '' : 'also ';
  const nothing = unlisted.length === 0 ? 'nothing' : 'nothing more';
  const cells = [
    holdsCell(protocol, { model: checked.model, properties }),
    broken.length === 0 ? nothing : also + broken.join(', '),
    because,
  ];
  return { cells, violations };
}

/** The number of properties that a cell names. */
const namesMax = 3;

/**
 * The properties that hold, the main guarantees first. One whose premise excludes the fault doesn't
 * count as surviving it.
 */
function holdsCell(protocol: Protocol, { model, properties }: CheckedRow): string {
  const isGuarantee = (name: string) => protocol.properties[name]!.kind !== 'reachable';
  const isExcused = (name: string) => {
    const property = protocol.properties[name]!;
    return (
      'unlessFault' in property && excusingFaults(property).some((kind) => mostOf(model, kind) > 0)
    );
  };
  const passed = properties.filter(
    ({ name, verdict }) => isGuarantee(name) && verdict !== 'violated',
  );
  const names = passed.map(({ name }) => name);
  const exempt = [
    ...(model.ruledOut ?? []).map(({ name }) => name),
    ...names.filter(isExcused),
  ].filter(isGuarantee);
  const promised = (protocol.promises ?? []).flatMap((group) => group.properties);
  const holding = [...new Set([...promised, ...names])].filter(
    (name) => names.includes(name) && !isExcused(name),
  );
  const rest = holding.length > namesMax ? ` and ${holding.length - namesMax} more` : '';
  const bounds = passed.some(({ verdict }) => verdict === 'holds in bounds') ? ', in bounds' : '';
  const text =
    holding.length === 0 ? 'nothing' : `${codes(holding.slice(0, namesMax))}${rest}${bounds}`;
  return exempt.length === 0 ? text : `${text}. Not promised after this fault: ${codes(exempt)}`;
}

/** Selects the rows of docs/benchmarks.md, and writes their tables into that page. */
import { readFileSync, writeFileSync } from 'node:fs';
import { withSection } from '../../src/docgen/sections.ts';
import { yardstick } from './models.ts';
import { markdownTable, type ColumnName, type Measured } from './table.ts';

interface PageTable {
  readonly columns: readonly ColumnName[];
  /** The names of models. */
  readonly rows: readonly string[];
}

/** The tables, by the names of the page's generated sections. */
const tables: Readonly<Record<string, PageTable>> = {
  compared: {
    columns: ['states', 'CPU s', 'other checker', 'its CPU s', 'its time / ours'],
    rows: [
      'two-phase-commit-abstract, 7 resource managers',
      yardstick.name,
      'design: selective-repeat',
      'global state: bakery',
      'global state: Paxos',
      'global state: Raft',
      'zones: Fischer, 5 nodes, 45 s',
    ],
  },
  plain: {
    columns: ['states', 'in T', 'elapsed s', 'MiB'],
    rows: [
      yardstick.name,
      `${yardstick.name}, 2 threads`,
      'two-phase-commit, 3 crashes',
      'two-phase-commit, 3 crashes, with liveness',
      'paxos, five',
      'raft, large',
      'raft, five',
    ],
  },
  symbolic: {
    columns: ['states', 'in T', 'MiB'],
    rows: [
      'symbolic: two-phase-commit-abstract, 9 resource managers',
      'symbolic: two-phase-commit, 7 participants, 2 crashes',
      'symbolic: redlock, large with 5 servers',
      'symbolic: saga, large with 12 services',
    ],
  },
  rounds: {
    columns: ['verdict', 'states', 'in T', 'MiB'],
    rows: [
      'rounds: Raft, 4 terms, 1 entry',
      'rounds: the same, with the bug of figure 8',
      'rounds: election, 6 terms',
      'rounds: stale-promise, 6 ballots',
      'rounds: Kafka, 3 brokers, 5 epochs, 2 writes',
    ],
  },
  endless: {
    columns: ['verdict', 'states', 'in T', 'MiB'],
    rows: [
      'retries: Percolator, 4 keys',
      'retries: Kafka, 3 brokers',
      'zones: leader-election, bug',
      'zones: leader-election, fixed',
      'keeps growing: selective-repeat, bug',
      'keeps growing: selective-repeat, fixed',
      'keeps growing: stale-promise, fixed',
      'budgets: topup, chosen',
      'budgets: topup, declared',
      'threshold: snapshot --every 100, bug',
      'threshold: snapshot --every 100, fixed',
    ],
  },
};

/** The names of the models that the page shows. */
export const pageRows: readonly string[] = Object.values(tables).flatMap(({ rows }) => rows);

const file = new URL('../../docs/benchmarks.md', import.meta.url);

/** Replaces the table about cores. */
export function writePoolTable(text: string): void {
  writeFileSync(file, withSection(readFileSync(file, 'utf8'), 'pool', text));
}

/** Replaces each other table of the page whose rows were all measured in one run. */
export function writePage(measured: readonly Measured[]): void {
  const byName = new Map(measured.map((one) => [one.model, one]));
  const rowOf = (name: string) => byName.get(name)!;
  const complete = Object.entries(tables).filter(([, { rows }]) => rows.every(rowOf));
  const page = complete.reduce(
    (text, [name, { columns, rows }]) =>
      withSection(text, name, markdownTable(rows.map(rowOf), columns, measured).trim()),
    readFileSync(file, 'utf8'),
  );
  const unit = () =>
    `In this run, T is ${rowOf(yardstick.name).cpuSeconds.toFixed(1)} CPU seconds.`;
  writeFileSync(file, pageRows.every(rowOf) ? withSection(page, 'unit', unit()) : page);
}

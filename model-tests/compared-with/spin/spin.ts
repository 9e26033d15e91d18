import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseLtl, type LtlFormula } from '#faultline/internal';
import { isTrueNow, type Automaton } from './automaton.ts';

/** Whether SPIN is installed. */
export const hasSpin = spawnSync('spin', ['-V']).status === 0;

// SPIN never finishes for some formulas, so the test fails instead of hanging.
const timeoutMs = 120_000;

/**
 * The automaton that SPIN generates for a formula, from the never claim of `spin -f`.
 *
 * @param formula - In SPIN's syntax, without `X`, over `p0`, `p1` …
 */
export function spinAutomaton(formula: string): Automaton {
  const { stdout, status } = spawnSync('spin', ['-f', formula], {
    encoding: 'utf8',
    timeout: timeoutMs,
  });
  if (status !== 0) throw new Error(`SPIN fails, or takes too long, on ${formula}: ${stdout}`);
  return parseNeverClaim(stdout);
}

/**
 * Shows how SPIN groups the operators of inline formulas, which it prints with all parentheses.
 *
 * @param formulas - Over `p0`, `p1` and `p2`.
 */
export function groupedBySpin(formulas: readonly string[]): readonly LtlFormula[] {
  const folder = mkdtempSync(join(tmpdir(), 'spin-'));
  try {
    const claims = formulas.map((formula, at) => `ltl f${at} { ${formula} }\n`);
    const model = `bool p0, p1, p2;\n${claims.join('')}active proctype idle() { skip }\n`;
    writeFileSync(join(folder, 'model.pml'), model);
    const { stdout } = spawnSync('spin', ['-I', 'model.pml'], { cwd: folder, encoding: 'utf8' });
    return [...stdout.matchAll(/^ltl f\d+: (.+)$/gm)].map(([, text = '']) => parseLtl(text));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Reads a never claim. States are numbered in order of appearance. */
export function parseNeverClaim(text: string): Automaton {
  const body = text.slice(text.indexOf('*/') + 2);
  // A state has one or more labels, followed by its options.
  const blocks = [...body.matchAll(/((?:^\w+:\n)+)((?:\t.*\n)+)/gm)].map(([, labels, options]) => ({
    labels: labels!.trim().split(/:\s*/).filter(Boolean),
    options: options!,
  }));
  const numbers = new Map(blocks.flatMap(({ labels }, state) => labels.map((l) => [l, state])));
  const edges = blocks.map(({ options }, state) =>
    options.includes('skip') ? [{ to: state, reads: () => true }] : edgesOf(options, numbers),
  );
  const accepting = blocks.map(({ labels }) => labels.some((label) => label.startsWith('accept')));
  return { initial: [0], edges, acceptingSets: [accepting] };
}

function edgesOf(options: string, numbers: ReadonlyMap<string, number>) {
  const lines = options.matchAll(/:: (?:atomic \{ )?(\(.*?\)) -> (?:goto (\w+)|assert)/g);
  return [...lines].map(([, guard = '', label = 'accept_all']) => {
    const formula = parseLtl(guard.replaceAll('(1)', '(true)'));
    const to = numbers.get(label);
    if (to === undefined) throw new Error(`The never claim has no state ${label}.`);
    return { to, reads: (letter: number) => isTrueNow(formula, letter) };
  });
}

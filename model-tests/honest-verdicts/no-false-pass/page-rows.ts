import { checkSync, modelOf, type Protocol } from '#faultline';
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { pingPong } from '../../../specs/ping-pong/spec.ts';
import { interleaving } from '../../../specs/ping-pong/lab/lessons/02-interleaving.ts';
import { headlineOf, type Searched } from '../../../src/lab/state/what-goes-wrong.ts';
import { homeworkToJson } from '../../../src/traces/lessons/homework.ts';
import { lampSpec, staysDark, staysUp } from './lamps.ts';
import { jsonOf, pathOf, says, written, type Ending, type Rows } from './row.ts';

/** Writes a lamp with a README, and returns the command that documents it. */
function docs(name: string, fields: string, introduction = 'A lamp.'): string {
  written(`${name}/README.md`, `# Lamps\n\n${introduction}\n`);
  return `docs ${lampSpec(name, fields)} --out ${pathOf(`${name}/pages`)}`;
}

const pageOf = (name: string) => readFileSync(pathOf(`${name}/pages/lamps.md`), 'utf8');
const figure = (command: string) => `It fails:\n\n<!-- generated: ${command} -->\n<!-- end -->`;

const twoRules = `properties: ({ invariant }) => ({
  up: invariant('it is up', (view) => view.process('lamp').alive),
  dark: invariant('it is dark', isOff),
}), expectations: { dark: 'violated' }`;

function covered(name: string): Promise<Ending> {
  const events = ['"kind":"started"', '"kind":"stimulus","event":{"type":"press"}'];
  const log = written(`${name}.log`, events.map((one) => `{"process":"lamp",${one}}\n`).join(''));
  return says(`validate ${log} --spec ${lampSpec('up', staysUp)} --coverage ${pathOf(name)}`);
}

function homework(name: string, lesson: string): string {
  const work = { 2: { attempts: 1, hints: 0, isShown: false, answers: ['3'] } };
  return written(name, homeworkToJson({ name: 'student', lessons: { [lesson]: work } }));
}

/** A check as the lab sees it. */
function searched(protocol: Protocol, options: Parameters<typeof checkSync>[1]): Searched {
  const { verdict, ending, distinctStates: distinct, properties } = checkSync(protocol, options);
  const found = properties.map((one) => ({ ...one, trace: undefined, fairBecause: [] }));
  return {
    model: modelOf(protocol, options),
    checked: { verdict, ending, distinct, properties: found },
  };
}

function answerTo(whole: Searched, ...others: readonly Searched[]): readonly string[] {
  const { word, line, details } = headlineOf(whole, others);
  return [`${word}.`, line, ...details];
}

function answers(answer: readonly string[], ...texts: readonly string[]): Ending {
  for (const text of texts) expect(answer.join(' ')).toContain(text);
  return 'answers';
}

/** The rows about commands that write pictures, pages and tables, and about the lab. */
export const pageRows: Rows = {
  draw: {
    '`--coverage` or `--flow` explores only some states': async () => {
      const line = 'draw ping-pong --size tiny --states-max 3';
      await says(`${line} --flow --format json`, '"complete": false', 'only the first 3 states');
      return says(`${line} --coverage --chart pinger --format mermaid`, 'only the first 3 states');
    },
  },
  docs: {
    'a check is cut off, or finds an unexpected violation': async () => {
      await says(docs('violated', staysDark), 'Violated: defaults.');
      await says(docs('bounded', `${staysUp}, constraint: isOff`));
      expect(pageOf('bounded')).toMatch(
        /\| It is up\. .*, in bounds \|.*\n\n.* covers only some runs[^]*- Checked only within the constraint: `up`/,
      );
      const code = await says(`${docs('cut', twoRules)} --states-max 1`, 'Not decided: defaults.');
      expect(pageOf('cut')).toContain(
        'verify no guarantee.\n\n## What was checked?\n\nThe spec expects these properties to be violated, but no check for this page has shown it:\n\n- it is dark\n\nThe checks for this page could not decide these properties:\n\n- it is up\n',
      );
      return code;
    },
    '`--check` finds the pages up to date': async () => {
      const line = `${docs('fresh', twoRules)} --states-max 1`;
      await says(line);
      return says(`${line} --check`, 'up to date', 'Not decided: defaults.');
    },
    "the checks for the page lack a README's counterexample": async () => {
      const crashes = docs('crashes', staysUp, figure('check lamps --crashes 1'));
      await says(crashes);
      expect(pageOf('crashes')).toContain('It fails:\n\n![A trace: up](lamps/figure-1.svg)');
      const code = await says(
        `${docs('linked', staysDark, figure('replay #lamps/-?t=0.0'))} --states-max 1`,
      );
      expect(pageOf('linked')).toContain('It fails:\n\n![A trace: dark](lamps/figure-1.svg)');
      return code;
    },
    "a figure of a README can't be drawn": async () => {
      const chart = docs('chart', staysUp, figure('draw lamps --chart bulb'));
      expect(await says(chart, 'There is no chart "bulb".')).toBe(2);
      const picture = docs('picture', staysUp, '![A lamp](lamp.png)');
      expect(await says(picture, 'The picture "lamp.png"')).toBe(2);
      written('picture/lamp.png', '');
      expect(await says(picture)).toBe(0);
      expect(pageOf('picture')).toContain('![A lamp](./../lamp.png)');
      return says(
        docs('holds', staysUp, figure('check lamps')),
        'no counterexample in all 2 states',
      );
    },
  },
  coverage: {
    'the check that it compares with is cut off': async () => {
      await covered('visited');
      const line = `coverage ${pathOf('visited')} --states-max 1`;
      expect(await jsonOf(line)).toMatchObject([{ complete: false }]);
      return says(line, 'The check was stopped before it had explored every state.');
    },
    'the file has no records': () =>
      says(`coverage ${written('unvisited', '\n')} --spec ping-pong`, 'has no records'),
  },
  grade: {
    'some files are not JSON, or have no answers for the lesson': async () => {
      homework('answers/a.json', interleaving.id);
      const unanswered = [homework('answers/b.json', 'another')];
      const notRead = [homework('answers/c.json.txt', interleaving.id)];
      const line = `grade ${interleaving.id} ${pathOf('answers')}`;
      expect(await jsonOf(line)).toMatchObject({ unanswered, notRead });
      await says(`${line} --csv`, 'c.json.txt It was not read');
      return says(line, 'b.json It has no answers for this lesson', 'c.json.txt It was not read');
    },
    'no file has answers for the lesson': () =>
      says(`grade ${interleaving.id} ${homework('other.json', 'another')}`, 'no answers'),
  },
  lab: {
    '*Can it go wrong?* finds no violation': () => {
      const further = searched(pingPong, { faults: { pause: { max: 1 } } });
      return answers(
        answerTo(searched(pingPong, {}), further),
        'No. That holds in all 7 states with 1 ponger',
        '1 pause: ',
      );
    },
    'its search is cut off, or no property can be violated': () => {
      const bare = { ...pingPong, properties: {}, expectationsFor: () => ({}) };
      answers(answerTo(searched(bare, {})), 'Not known yet. The protocol has no property');
      const further = searched(pingPong, { faults: { pause: { max: 1 } }, statesMax: 2 });
      answers(answerTo(searched(pingPong, {}), further), 'Not known yet.', 'the first 2 states');
      return answers(
        answerTo(searched(pingPong, { statesMax: 2 })),
        'Not known yet.',
        'the first 2 states',
      );
    },
  },
};

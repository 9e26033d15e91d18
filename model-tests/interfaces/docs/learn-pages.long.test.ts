import { describe, expect, it } from 'vitest';
import { momentOf, stageStart, stepsOfStage } from '../../../src/traces/lessons/follow-lesson.ts';
import { modelOf } from '../../../src/protocol/model.ts';
import { linkIn } from '../../../src/traces/files/link.ts';
import { openLink } from '../../../src/traces/files/trace-link.ts';
import { branchOf } from '../../../src/traces/simulation/run.ts';
import { runOfScript } from '../../../src/traces/simulation/script.ts';
import type { Step } from '../../../src/traces/simulation/step.ts';
import { ModelStepper } from '../../../src/traces/simulation/stepper.ts';
import { everyLesson } from '../../support/every-lesson.ts';
import { everySpec } from '../../support/every-spec.ts';
import { codeBlocksIn } from '../../support/code-blocks.ts';
import { readPage } from '../../support/page-files.ts';

/**
 * The last step of the run that an address of the lab plays: a saved one, or a stage of a lesson.
 */
function endOf(address: string): Step {
  const link = linkIn(address)!;
  const protocol = everySpec.find(({ id }) => id === link.settings.spec)!;
  if (link.lesson === undefined) {
    const { session, problems } = openLink(protocol, link);
    expect(problems).toEqual([]);
    return branchOf(session).at(-1)!;
  }
  const { id, stage } = link.lesson;
  const { lesson } = everyLesson.find((one) => one.protocol === protocol && one.lesson.id === id)!;
  const { model, steps } = stageStart(lesson, stage);
  const script = { steps: [...steps, ...stepsOfStage(lesson.stages[stage]!)] };
  return branchOf(runOfScript(new ModelStepper(modelOf(protocol, model)), script)).at(-1)!;
}

describe('The page of pitfalls', () => {
  const pitfalls = readPage('docs/learn/pitfalls.md')
    .split(/^## /m)
    .slice(1)
    .map((text) => ({
      title: text.split('\n')[0],
      address: /^Watch: `(.+)`$/m.exec(text)?.[1] ?? '',
      property: /The run violates `(\w+)`/.exec(text)?.[1],
    }));

  it('has a different run for each pitfall', () => {
    expect(pitfalls).not.toEqual([]);
    expect(new Set(pitfalls.map(({ address }) => address)).size).toBe(pitfalls.length);
  });

  it.each(pitfalls)('has a run that violates the named property: $title', (pitfall) => {
    expect(momentOf(endOf(pitfall.address)).wereViolated).toContain(pitfall.property);
  });
});

it.each(['docs/learn/why-it-is-hard.md', 'specs/raft/README.md', 'specs/redlock/README.md'])(
  '%s names lessons that exist',
  (page) => {
    const named = [...readPage(page).matchAll(/`(#[\w-]+\?n=[\w-]+)`/g)].map(([, link]) => link);
    const all = everyLesson.map(({ protocol, lesson }) => `#${protocol.id}?n=${lesson.id}`);
    expect(named.length).toBeGreaterThan(0);
    expect(all).toEqual(expect.arrayContaining(named));
  },
);

describe('The front page', () => {
  const front = readPage('docs/index.md');
  const guide = readPage('docs/guide/races.md');

  it('starts at a moment with two leaders, on both sides of a partition', () => {
    const [, link = ''] = /<protocol-lab [^>]*link="([^"]+)"/.exec(front) ?? [];
    const { view, partition } = endOf(link.replaceAll('&amp;', '&'));
    const leaders = view.all('server').filter((server) => server.matches('leader'));
    expect(leaders.map(({ id }) => id)).toEqual(['server1', 'server4']);
    expect(partition).toBeDefined();
  });

  it('shows the code and the race of the guide', () => {
    const blocks = codeBlocksIn(front).filter(({ language }) => language === 'ts');
    expect(blocks.map(({ text }) => guide.includes(text))).toEqual([true, true]);
    const shown = [...front.matchAll(/<li .*<b>(\w+)<.*<code>(.+)<\/code>/g)];
    const steps = [...guide.matchAll(/^ {2}\d {2}(│ +)?● (.+?) {2}/gm)].slice(0, 4);
    expect(shown.map(([, task, request]) => [task, request])).toEqual(
      steps.map(([, isSecond, request]) => [isSecond === undefined ? 'ada' : 'eve', request]),
    );
    expect(shown).toHaveLength(4);
  });
});

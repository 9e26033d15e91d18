import { describe, expect, it } from 'vitest';
import { sheetAnswer, sheetPicture, slidesOfLesson } from '../../../src/lab/session/handouts.ts';
import { rightAnswer } from '../../../src/traces/lessons/grade-lesson.ts';
import { storyParts, type Lesson } from '../../../src/traces/lessons/lesson.ts';
import { everyLesson } from '../../support/every-lesson.ts';

const everyStage = everyLesson.flatMap(({ protocol, lesson }) =>
  lesson.stages.map((own, stage) => ({ protocol, spec: protocol.id, lesson, stage, own })),
);
type Place = (typeof everyStage)[number];

const nameOf = ({ lesson, stage }: Place) => `${lesson.id}.${stage}`;

function placeOf(name: string): Place {
  return everyStage.find((place) => nameOf(place) === name)!;
}

/** What a picture shows, in its own words. */
function describedIn(svg: string): string {
  return /<desc[^>]*>(.*?)<\/desc>/s.exec(svg)?.[1] ?? '';
}

/** What the pictures on the slides of a stage show. */
function slidesOfStage({ protocol, lesson, stage }: Place): readonly string[] {
  const countOf = (one: Lesson['stages'][number]) =>
    2 + storyParts(one).length + (one.comparison ? 2 : 0);
  const first = lesson.stages.slice(0, stage).reduce((sum, one) => sum + countOf(one), 1);
  return slidesOfLesson(protocol, lesson)
    .slice(first, first + countOf(lesson.stages[stage]!))
    .map(describedIn);
}

describe('a worksheet', () => {
  it('has a picture for each stage of each lesson', () => {
    for (const place of everyStage) {
      const svg = sheetPicture(place);
      expect(describedIn(svg), nameOf(place)).not.toBe('');
      expect(svg, nameOf(place)).not.toMatch(/\bNaN\b|>undefined</);
    }
  });

  it('shows the end of a story, and the start of a task', () => {
    const shownIn = (name: string) => describedIn(sheetPicture(placeOf(name)));
    expect(shownIn('why-it-is-hard.1')).toContain('Lost: pong(round=1) ponger1 → pinger');
    expect(shownIn('two-phase-commit-blocks.0')).not.toContain('prepared');
    expect(shownIn('two-phase-commit-blocks.1')).toContain('prepared');
  });
});

describe('an answer key', () => {
  it('has the answer or each step of the solution, and the reason', () => {
    for (const place of everyStage) {
      const { own } = place;
      const text = sheetAnswer(place);
      const [answer = ''] = text.split('\n');
      expect(text.endsWith(own.because), nameOf(place)).toBe(true);
      if ('answer' in own) expect(answer).toBe(`✓ ${rightAnswer(own)}`);
      if ('solution' in own) {
        expect(answer.split(' · '), nameOf(place)).toHaveLength(own.solution.length);
      }
    }
  });

  it('uses the names and words of the lesson', () => {
    expect(sheetAnswer(placeOf('two-phase-commit-blocks.0'))).toMatch(/^✓ .*bank A/i);
    expect(sheetAnswer(placeOf('who-has-seen-what.2'))).toContain('adds to its list');
  });
});

describe('the picture of a question', () => {
  it.each(['a-clock-at-every-event.2', 'one-number.1'])(
    'shades the past and the future only with the answer: %s',
    (name) => {
      const place = placeOf(name);
      const [question, answer] = slidesOfStage(place);
      expect(answer).toContain('Concurrent');
      expect(question).not.toContain('Concurrent');
      expect(describedIn(sheetPicture(place))).not.toContain('Concurrent');
    },
  );
});

describe('the slides', () => {
  it.each([
    [1, 'quorum A: acceptor1, acceptor2, acceptor3. quorum B: acceptor3, acceptor4, acceptor5'],
    [2, 'quorum A: acceptor1, acceptor2. quorum B: acceptor3, acceptor4'],
  ])('show the sets of a task, first empty and then solved: stage %i', (stage, solved) => {
    expect(slidesOfStage(placeOf(`quorums-intersect.${stage}`))).toEqual([
      'quorum A: empty. quorum B: empty',
      solved,
    ]);
  });

  it('keep a message only during the parts that are about it', () => {
    const [, , voted, , asked] = slidesOfStage(placeOf('one-crash-blocks-all.0'));
    expect(voted).toContain('From participant1 to coordinator: yes');
    expect(voted).toContain('From participant2 to coordinator: yes');
    expect(asked).toContain('From participant1 to coordinator: decisionRequest.');
    const slides = slidesOfStage(placeOf('unblocked-by-a-new-leader.0'));
    expect(slides.filter((shown) => shown.includes('decisionRequest'))).toHaveLength(1);
  });

  /** Each part of the stories that have a wanted one, with the picture on its slide. */
  const partsWhere = (isWanted: (part: ReturnType<typeof storyParts>[number]) => boolean) =>
    everyStage
      .filter(({ own, lesson }) => lesson.diagram === undefined && storyParts(own).some(isWanted))
      .flatMap((place) => {
        const slides = slidesOfStage(place);
        return storyParts(place.own).map((part, index) => ({ part, shown: slides[index + 1]! }));
      });

  it('show a message wherever a story says that one is on its way', () => {
    const isAboutFlight = ({ say }: { readonly say: string }) =>
      /on (?:the|its|their) way|in flight/.test(say);
    const parts = partsWhere(isAboutFlight).filter(({ part }) => isAboutFlight(part));
    expect(parts.length).toBeGreaterThan(1);
    expect(parts.filter(({ shown }) => shown.includes('No message is in flight'))).toEqual([]);
  });

  it('show a lost message with the sentence about its loss, and no longer', () => {
    const dropsIn = ({ steps }: { readonly steps: readonly string[] }) =>
      steps.filter((step) => step.startsWith('drop ')).length;
    const parts = partsWhere((part) => dropsIn(part) > 0);
    expect(parts.filter(({ part }) => dropsIn(part) > 0).length).toBeGreaterThan(1);
    for (const { part, shown } of parts) {
      expect(shown.split('Lost: ').length - 1, part.say).toBe(dropsIn(part));
    }
  });
});

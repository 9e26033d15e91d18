import { describe, expect, it } from 'vitest';
import { networkPicture } from '../../../src/report/pictures/network/network-drawing.ts';
import { slideOf, type SlideText } from '../../../src/report/pictures/slide.ts';
import { courses } from '../../../src/traces/lessons/courses.ts';
import { followEndings } from '../../../src/traces/lessons/follow-lesson.ts';
import { rightAnswer } from '../../../src/traces/lessons/grade-lesson.ts';
import { splitHeadline, storyParts } from '../../../src/traces/lessons/lesson.ts';
import { everyLesson } from '../../support/every-lesson.ts';
import { slideTexts } from '../../support/slide-texts.ts';

const titleSlide = (text: SlideText) => slideOf(text);
const pictureSlide = (text: SlideText) => slideOf(text, (room) => networkPicture(room, '', '', []));

/** The texts that reach into the right margin of 40 px, leave the slide, or overlap. */
function misplacedIn(svg: string): readonly string[] {
  return slideTexts(svg, 40).collisions;
}

describe('the words of a slide stay inside its frame', () => {
  it.each([
    ['narrow words', 'it is '.repeat(40)],
    ['wide words', 'Whenever somebody acknowledges '.repeat(5)],
    ['one long name', 'acknowledgment'.repeat(10)],
  ])('with %s', (_, words) => {
    const text = { heading: 'Lesson', headline: words.slice(0, 120), rest: words };
    expect(misplacedIn(titleSlide(text))).toEqual([]);
    expect(misplacedIn(pictureSlide({ ...text, choices: [words.slice(0, 100)] }))).toEqual([]);
  });

  it('in the title of each course', () => {
    const slides = courses.map(({ topic, title, about }) =>
      titleSlide({ heading: topic, headline: title, rest: about }),
    );
    expect(slides.flatMap(misplacedIn)).toEqual([]);
  });

  it('in each lesson', () => {
    const slides = everyLesson.flatMap(({ protocol, lesson }) => {
      const texts = lesson.stages.flatMap((stage, index) => [
        {
          ...splitHeadline(stage.say, stage.kind),
          choices: stage.kind === 'ask' ? stage.choices : [],
        },
        ...storyParts(stage).map(({ say }) => splitHeadline(say, 'tell')),
        'answer' in stage
          ? { headline: `✓ ${rightAnswer(stage)}`, rest: stage.because }
          : splitHeadline(stage.because, 'tell'),
        ...followEndings(protocol, lesson, index).map(({ title, says }) => ({
          headline: title,
          rest: `✓ ${says}`,
        })),
      ]);
      return [
        titleSlide({ heading: protocol.title, headline: lesson.title, rest: lesson.about }),
        ...texts.map((text) => pictureSlide({ ...text, heading: lesson.title })),
      ];
    });
    expect(slides.flatMap(misplacedIn)).toEqual([]);
  });
});

import { useMemo } from 'preact/hooks';
import { followEndings } from '../../traces/lessons/follow-lesson.ts';
import { endingPicture } from '../../report/pictures/network/ending-picture.ts';
import { pictureElement } from '../../report/pictures/svg.ts';
import { lessonPlace, type OpenProtocol } from '../state/lab.ts';
import { Icon } from './header.tsx';
import { comparisonNow } from './lesson-text.tsx';
import { FittedPicture, PictureView } from './picture.tsx';

/**
 * Two small pictures that compare endings of the lesson's run: one that goes wrong, and one with
 * the fix.
 */
export function ComparisonPanels({ shown: { loaded } }: { readonly shown: OpenProtocol }) {
  const place = lessonPlace.value;
  const endings = useMemo(
    () => (place === undefined ? [] : followEndings(loaded.protocol, place.lesson, place.stage)),
    [place],
  );
  return (
    <>
      <h2 class="first-picture">
        <span class="n">1</span> {comparisonNow.value?.title}
      </h2>
      {endings.map((ending, index) => (
        <section key={index} class={`plate ending${ending.isHarm ? ' harmful' : ''}`}>
          <h2>
            <span class="n">{index === 0 ? 2 : 'or'}</span> {ending.title}
            <span class={`result ${ending.isHarm ? 'bad' : 'good'}`}>
              <Icon name={ending.isHarm ? 'cross' : 'check'} /> {ending.says}
            </span>
          </h2>
          <FittedPicture>
            {(width, height) => {
              const picture = endingPicture(ending, { width, height, isTouched: false });
              return <PictureView picture={pictureElement(picture, { id: `ending-${index}` })} />;
            }}
          </FittedPicture>
        </section>
      ))}
    </>
  );
}

import type { SetsStage } from '../../traces/lessons/lesson.ts';
import { setHues, setsDrawing } from '../../report/pictures/network/sets-drawing.ts';
import { pictureElement } from '../../report/pictures/svg.ts';
import { arrangeSets, setsAt, type Sets } from '../commands/exercise.ts';
import type { LessonPlace } from '../state/lab.ts';
import { FittedPicture, PictureView } from './picture.tsx';

/** The four combinations of membership in two sets. */
const places = [
  [true, false],
  [true, true],
  [false, true],
  [false, false],
] as const;

interface SetsPictureProps {
  readonly place: LessonPlace;
  readonly stage: SetsStage;
}

/**
 * Two sets whose members the reader arranges, by clicking on them or with the checkboxes below
 * them.
 */
export function SetsPicture({ place, stage }: SetsPictureProps) {
  const sets = setsAt(place);
  const put = (member: string, isIn: readonly boolean[]) => {
    const [one, other] = sets.map((set, index) =>
      stage.members.filter((known) =>
        known === member ? isIn[index] === true : set.includes(known),
      ),
    );
    arrangeSets(place, stage, [one ?? [], other ?? []]);
  };
  const isIn = (member: string) => sets.map((set) => set.includes(member));
  const named = stage.names.map((name, index) => ({ name, members: sets[index] ?? [] }));
  const moveOn = ({ target }: MouseEvent) => {
    const member =
      target instanceof Element && target.closest('[data-thing]')?.getAttribute('data-thing');
    if (typeof member !== 'string') return;
    const now = places.findIndex((one) => String(one) === String(isIn(member)));
    put(member, places[(now + 1) % places.length] ?? []);
  };
  return (
    <div class="sets plate" onClick={moveOn}>
      <FittedPicture>
        {(width) => (
          <PictureView
            picture={pictureElement(setsDrawing(stage.members, named, width), { id: 'lab-sets' })}
          />
        )}
      </FittedPicture>
      <div class="members">
        {stage.members.map((member) => (
          <div key={member}>
            {stage.names.map((name, set) => (
              <label key={name} class={`h${setHues[set] ?? 0}`}>
                <input
                  type="checkbox"
                  aria-label={`${member} is in ${name}`}
                  checked={isIn(member)[set] === true}
                  onChange={({ currentTarget: { checked } }) =>
                    put(member, isIn(member).with(set, checked))
                  }
                />
                {name.split(' ').at(-1)}
              </label>
            ))}
          </div>
        ))}
      </div>
    </div>
  );
}

/** How large two sets are, and what they share. */
export function setsText({ members, names }: SetsStage, [one, other]: Sets): string {
  const shared = one.filter((member) => other.includes(member));
  const of = `of ${members.length}`;
  return `${names[0]} has ${one.length} ${of}, ${names[1]} ${other.length}. ${
    shared.length === 0 ? 'They share no member.' : `They share ${shared.join(' and ')}.`
  }`;
}

import { signal } from '@preact/signals';
import type { SetsStage } from '../../lessons/lesson.ts';
import { recordSets } from '../commands/lesson.ts';
import type { LessonPlace } from '../state/lab.ts';

/** The members of the two sets, and their stage. */
type Sets = readonly [readonly string[], readonly string[]];
const sorted = signal<{ readonly at: string; readonly sets: Sets }>({ at: '', sets: [[], []] });

/** The four combinations of membership in two sets. */
const places = [
  [true, false],
  [true, true],
  [false, true],
  [false, false],
] as const;

/** The sets as the reader has arranged them. */
export function setsAt({ lesson, stage }: LessonPlace): Sets {
  return sorted.value.at === `${lesson.id} ${stage}` ? sorted.value.sets : [[], []];
}

/** Arranges the sets of a stage. */
export function arrangeSets({ lesson, stage }: LessonPlace, sets: Sets): void {
  sorted.value = { at: `${lesson.id} ${stage}`, sets };
}

interface SetsPictureProps {
  readonly place: LessonPlace;
  readonly stage: SetsStage;
}

/** Two sets whose members the reader arranges, by clicking, by dragging or with checkboxes. */
export function SetsPicture({ place, stage }: SetsPictureProps) {
  const sets = setsAt(place);
  const put = (member: string, isIn: readonly boolean[]) => {
    const [one, other] = sets.map((set, index) =>
      stage.members.filter((known) =>
        known === member ? isIn[index] === true : set.includes(known),
      ),
    );
    const next: Sets = [one ?? [], other ?? []];
    arrangeSets(place, next);
    if (stage.goal(...next)) recordSets(place, next, false);
  };
  return (
    <div class="sets">
      <Regions stage={stage} sets={sets} put={put} />
      <Boxes stage={stage} sets={sets} put={put} />
    </div>
  );
}

interface PartProps {
  readonly stage: SetsStage;
  readonly sets: Sets;
  readonly put: (member: string, isIn: readonly boolean[]) => void;
}

/** The two sets as overlapping regions. The checkboxes below are equivalent. */
function Regions({ stage: { members, names }, sets, put }: PartProps) {
  return (
    <div class="regions" aria-hidden="true">
      {places.map((isIn, index) => (
        <div
          key={String(isIn)}
          class="region"
          data-region={isIn.map((one) => (one ? 1 : 0)).join('')}
          onDragOver={(event) => event.preventDefault()}
          onDrop={(event) => {
            // Otherwise the lab would treat this as a trace file.
            event.stopPropagation();
            event.preventDefault();
            const member = event.dataTransfer?.getData('text/plain') ?? '';
            if (members.includes(member)) put(member, isIn);
          }}
        >
          <small>{regionName(names, isIn)}</small>
          {members
            .filter((one) => sets.every((set, index) => set.includes(one) === isIn[index]))
            .map((one) => (
              <span
                key={one}
                class="member"
                draggable
                onClick={() => put(one, places[(index + 1) % places.length] ?? isIn)}
                onDragStart={(event) => event.dataTransfer?.setData('text/plain', one)}
              >
                {one}
              </span>
            ))}
        </div>
      ))}
    </div>
  );
}

function Boxes({ stage: { members, names }, sets, put }: PartProps) {
  const isIn = (member: string) => sets.map((set) => set.includes(member));
  return (
    <table class="boxes">
      <thead>
        <tr>
          <th scope="col">Click or drag members above, or check them here</th>
          {names.map((name) => (
            <th key={name} scope="col">
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {members.map((member) => (
          <tr key={member}>
            <th scope="row">{member}</th>
            {names.map((name, set) => (
              <td key={name}>
                <input
                  type="checkbox"
                  aria-label={`${member} is in ${name}`}
                  checked={isIn(member)[set] === true}
                  onChange={({ currentTarget: { checked } }) =>
                    put(
                      member,
                      isIn(member).map((one, index) => (index === set ? checked : one)),
                    )
                  }
                />
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function regionName([one, other]: readonly [string, string], [inOne, inOther]: readonly boolean[]) {
  if (inOne === true) return inOther === true ? 'In both' : `Only ${one}`;
  return inOther === true ? `Only ${other}` : 'In neither';
}

/** How large two sets are, and what they share. */
export function setsText({ members, names }: SetsStage, [one, other]: Sets): string {
  const shared = one.filter((member) => other.includes(member));
  const of = `of ${members.length}`;
  return `${names[0]} has ${one.length} ${of}, ${names[1]} ${other.length}. ${
    shared.length === 0 ? 'They share no member.' : `They share ${shared.join(' and ')}.`
  }`;
}

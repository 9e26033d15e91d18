import type { FollowedEnding } from '../../../traces/lessons/follow-lesson.ts';
import { looksInLesson } from '../../../traces/lessons/lesson-looks.ts';
import type { Picture } from '../svg.ts';
import { drawInFlight } from './network-drawing.ts';
import type { DrawingArea } from './network-layout.ts';
import { inFlightPicture } from './network-picture.ts';

/**
 * Draws a close-up of the last state of an ending that a lesson compares. It leaves out the
 * messages in flight, and the tags that describe damage, which the heading already names.
 */
export function endingPicture(ending: FollowedEnding, room: DrawingArea): Picture {
  const { end, shows, title } = ending;
  const looks = looksInLesson(ending, end);
  const processes = Object.fromEntries(
    Object.entries(looks.processes).map(([id, look]) => [id, { ...look, harm: undefined }]),
  );
  const picture = inFlightPicture(end, {
    room,
    only: shows,
    run: [end],
    looksAt: () => ({ ...looks, processes }),
    omittedAt: () => new Set(end.state.messages.keys()),
  });
  return drawInFlight(picture, title);
}

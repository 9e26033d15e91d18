import { describe, expect, it } from 'vitest';
import { spentMessages } from '../../src/lab/session/stage.ts';
import { inFlightPicture, type InFlightDetails } from '../../src/report/network/network-picture.ts';
import type { Step } from '../../src/traces/simulation/step.ts';
import { everySpec } from '../support/every-spec.ts';
import { networkFlaws, picturedRuns } from '../support/network-flaws.ts';

/** The room of the picture in the lab, at 390 and at 1280 pixels, and on the page of a story. */
const rooms = {
  phone: { width: 358, height: 320, isTouched: true },
  laptop: { width: 768, height: 480, isTouched: false },
  story: { width: 1216, height: 460, isTouched: false },
};

const omittedAt = (step: Step) => spentMessages(step, (_, isNew) => isNew);
const withoutLooks = () => ({ processes: {}, resource: undefined });

describe('nothing covers anything else, leaves the plate, or has less than 12 pixels', () => {
  it.each(everySpec.map((spec) => [spec.id, spec] as const))('in the pictures of %s', (_, spec) => {
    const flaws = picturedRuns(spec).flatMap(({ name, steps, looksAt, isTold }) => {
      const pages: Record<string, InFlightDetails> = {
        phone: { room: rooms.phone },
        laptop: isTold ? { room: rooms.story, run: steps, logs: 'grid' } : { room: rooms.laptop },
        ...(name === 'a walk' && { 'without looks': { room: rooms.phone, looksAt: withoutLooks } }),
      };
      return Object.entries(pages).flatMap(([page, details]) =>
        steps.flatMap((step) => {
          // Requests and timeouts have a tag of their own while they cause a step.
          const hasTag = ['stimulus', 'timeout'].includes(step.taken?.action.kind ?? '');
          return [undefined, ...(hasTag ? (['cause'] as const) : [])]
            .flatMap((beat) =>
              networkFlaws(inFlightPicture(step, { looksAt, omittedAt, beat, ...details })),
            )
            .map((flaw) => `${name}, step ${step.depth}, ${page}: ${flaw}`);
        }),
      );
    });
    expect(flaws.slice(0, 4)).toEqual([]);
  });
});

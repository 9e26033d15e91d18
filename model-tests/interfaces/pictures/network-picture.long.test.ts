import { defineProtocol, modelOf, role, send, type ProcessLook } from '#faultline';
import { pictureText } from '#faultline/internal';
import { describe, expect, it } from 'vitest';
import { setup } from 'xstate';
import type { Sent } from '../../../src/protocol/role.ts';
import { around, isInside, overlaps, type Box } from '../../../src/report/pictures/geometry.ts';
import { crackBetween, cracksOf } from '../../../src/report/pictures/network/crack.ts';
import { pointOn, wayOf, type Way } from '../../../src/report/pictures/network/message-dots.ts';
import { drawInFlight } from '../../../src/report/pictures/network/network-drawing.ts';
import {
  inFlightPicture,
  type InFlightDetails,
} from '../../../src/report/pictures/network/network-picture.ts';
import { separates } from '../../../src/protocol/faults.ts';
import { begin, selectedNode } from '../../../src/traces/simulation/run.ts';
import { follow } from '../../../src/traces/simulation/script.ts';
import type { Step } from '../../../src/traces/simulation/step.ts';
import { ModelStepper } from '../../../src/traces/simulation/stepper.ts';
import { everySpec } from '../../support/every-spec.ts';

const laptop = { width: 768, height: 500, isTouched: false };
const phone = { width: 358, height: 340, isTouched: false };

/** The state after some steps of servers without looks, each of which can greet the second one. */
function after(count: number, ...labels: readonly string[]): Step {
  const chart = setup({
    types: { emitted: {} as Sent<{ type: 'hello'; term: number }> },
    actions: { greet: send('server2', { type: 'hello', term: 2 }) },
  }).createMachine({
    initial: 'idle',
    states: {
      idle: { on: { greet: { actions: 'greet' }, hello: 'greeted' } },
      greeted: { after: { 100: 'idle' } },
    },
  });
  const protocol = defineProtocol({
    id: 'greeting',
    roles: () => ({ server: role(chart, { count, stimuli: [{ type: 'greet' }] }) }),
    faults: { crash: { max: 1 }, pause: { max: 1 }, partition: { max: 1, shapes: ['isolated'] } },
  });
  const { session, steps } = follow(begin(new ModelStepper(modelOf(protocol, {}))), {
    steps: labels,
  });
  expect(steps).toBe(labels.length);
  return selectedNode(session);
}

const greeting = 'stimulus greet at server1';
const delivery = 'deliver hello* server1 → server2';

/** Gives every process a look. */
function looking(lookOf: (id: string, step: Step) => ProcessLook): InFlightDetails {
  return {
    looksAt: (step) => ({
      processes: Object.fromEntries(step.state.processes.map(({ id }) => [id, lookOf(id, step)])),
      resource: undefined,
    }),
  };
}

function svgOf(step: Step, details?: InFlightDetails): string {
  const picture = drawInFlight(inFlightPicture(step, details), 'Servers');
  return pictureText(picture, { theme: 'light' }).replace(/<style>.*<\/style>/s, '');
}

function overlapping(boxes: readonly Box[]): readonly Box[] {
  return boxes.filter((box, at) => boxes.slice(at + 1).some((other) => overlaps(box, other)));
}

describe('the places in the picture of the network', () => {
  it.each([2, 3, 4, 5, 7, 12])('keep %i processes apart and readable', (count) => {
    const step = after(count, greeting);
    const discs = looking(() => ({ shape: 'disc', badge: 'term 1' }));
    for (const room of [laptop, phone, { ...phone, width: 255 }]) {
      for (const looks of [{}, discs]) {
        const picture = inFlightPicture(step, { ...looks, room });
        const wholes = picture.things.map(({ boxes }) => around(boxes));
        expect(overlapping(wholes)).toEqual([]);
        expect(wholes.filter((box) => !isInside(box, { x: 0, y: 0, ...picture }))).toEqual([]);
        const { scale } = picture.layout;
        expect(13 * scale).toBeGreaterThanOrEqual(12);
        if (room === laptop && count < 12) expect(picture.height * scale).toBeCloseTo(room.height);
      }
    }
  });

  it.each(everySpec.map((spec) => [spec.id, spec] as const))(
    'keep the things of %s apart',
    (_, spec) => {
      let step = selectedNode(begin(new ModelStepper(modelOf(spec, { size: 'tiny' }))));
      for (let count = 0; count < 12; count += 1) {
        const choice = (7 * count) % step.enabled.length;
        const taken = step.enabled[choice];
        if (taken !== undefined) step = step.after(choice, taken);
      }
      for (const room of [laptop, phone]) {
        const { things, problems } = inFlightPicture(step, { room, run: step.path });
        expect(overlapping(things.map(({ boxes }) => around(boxes)))).toEqual([]);
        expect(problems).toEqual([]);
      }
    },
  );

  it('are the same whatever happens', () => {
    const last = after(5, greeting, delivery, 'crash server3', 'partition *');
    const places = last.path.map((step) =>
      inFlightPicture(step).things.map(({ center }) => center),
    );
    expect(places).toEqual(places.map(() => places[0]));
  });

  it('have names that can be read from the last row, on a projector', () => {
    const room = { width: 1880, height: 720, isTouched: false };
    for (const count of [2, 3, 4, 5, 6]) {
      expect(15 * inFlightPicture(after(count), { room }).layout.scale).toBeGreaterThanOrEqual(28);
    }
  });

  it('give each dot a target of its own, of 44 pixels for a finger', () => {
    const step = after(3, greeting, greeting, 'stimulus greet at server3');
    const picture = inFlightPicture(step, { room: { ...phone, isTouched: true } });
    const dots = picture.channels.flatMap(({ envelopes }) => envelopes);
    expect(dots.map(({ width }) => Math.round(width * picture.layout.scale))).toEqual([44, 44, 44]);
    expect(overlapping([...dots, ...picture.things])).toEqual([]);
  });

  it('have a crack between exactly those that a partition of three to six processes separates', () => {
    for (const count of [3, 4, 5, 6]) {
      const { processes, layout } = inFlightPicture(after(count));
      const ids = processes.map(({ id }) => id);
      for (let bits = 1; bits < 2 ** (count - 1); bits += 1) {
        const groups = [0, 1].map((side) => ids.filter((_, at) => ((bits >> at) & 1) === side));
        const partition = { groups, oneWay: false };
        const cracks = cracksOf(partition, processes, layout);
        for (const [at, one] of processes.entries()) {
          // The line between neighbors leads through nobody else's area.
          const other = processes[(at + 1) % count] ?? one;
          const isCracked = crackBetween(cracks, one.center, other.center) !== undefined;
          expect(isCracked).toBe(separates(partition, one.id, other.id));
        }
      }
    }
  });
});

describe('a message', () => {
  it('is a dot with its number, and has a label, also while time passes', () => {
    const step = after(2, greeting);
    expect(svgOf(step)).toMatch(/class="envelope" data-messages="0">.*?>2<\/text>/s);
    expect(svgOf(step)).toContain('>hello</text>');
    expect(svgOf(step, { isRunning: true })).toContain('>hello</text>');
    const arriving = after(2, greeting, delivery);
    expect(svgOf(arriving, { isRunning: true, beat: 'cause' })).toContain('>hello</text>');
    expect(svgOf(step, { isRunning: true, isUnlabeled: true })).not.toContain('>hello</text>');
  });

  it.each([laptop, phone])('has a way that stays on a plate of $width pixels', (room) => {
    const cutWays = everySpec.flatMap((protocol) => {
      const start = selectedNode(begin(new ModelStepper(modelOf(protocol, {}))));
      const picture = inFlightPicture(start, { room });
      const ids = picture.processes.map(({ id }) => id);
      const plate = { x: 0, y: 0, width: picture.layout.width, height: picture.layout.height };
      const isCut = (way: Way) =>
        [0, 0.25, 0.5, 0.75, 1].some(
          (part) => !isInside({ ...pointOn(way, part), width: 0, height: 0 }, plate),
        );
      return ['outside', ...ids].flatMap((from) =>
        ids.flatMap((to) =>
          isCut(wayOf(picture, { from, to })!) ? `${protocol.id} ${from} ${to}` : [],
        ),
      );
    });
    expect(cutWays).toEqual([]);
  });

  it('travels from its place to its receiver, which changes when it arrives', () => {
    const step = after(2, greeting, delivery);
    expect(svgOf(step, { beat: 'cause' })).toMatch(/server2 is idle.*"flight moves traveler"/s);
    expect(svgOf(step, { beat: 'change' })).toContain('server2 is greeted; timer 100');
  });

  it.each(['crash server2', 'partition *'])(
    'bounces after %s, and fades while time passes',
    (fault) => {
      const step = after(2, fault, greeting, greeting);
      const [channel] = inFlightPicture(step).channels;
      expect(channel?.envelopes.map(({ text, way }) => [text, way.isBlocked])).toEqual([
        ['hello, and 1 more', true],
      ]);
      expect(svgOf(step, { beat: 'sending', isRunning: true })).toContain('"flight bounces fades"');
      expect(svgOf(step, { isRunning: true })).not.toContain('class="flight');
    },
  );

  it('bounces off a refusal, with the reason', () => {
    const svg = svgOf(
      after(2, greeting, delivery),
      looking(() => ({ refusal: '1 < 2' })),
    );
    expect(svg).toContain('class="barrier"');
    expect(svg.match(/>refused: 1 &lt; 2<\/text>/g)).toHaveLength(1);
  });
});

describe('the drawing', () => {
  it('has a description, and needs nothing from elsewhere', () => {
    const step = after(3, greeting, 'crash server3', 'pause server1');
    const svg = pictureText(drawInFlight(inFlightPicture(step), 'Servers'), { theme: 'light' });
    expect(svg).toContain(
      'server1 is idle, frozen. server2 is idle. server3 is down. From server1 to server2: hello(term=2).',
    );
    expect(svg).toMatch(/class="process paused".*class="frost".*class="process down"/s);
    expect(svg).not.toContain('var(--');
  });

  it('strikes out a lost value, and names the harm', () => {
    const value = [
      { text: 'eggs', isLost: true },
      { text: 'tea', by: 'server1' },
    ];
    const svg = svgOf(
      after(2),
      looking(() => ({ shape: 'sheet', value, harm: 'eggs are lost' })),
    );
    expect(svg).toMatch(/"datum lost".*?>eggs<.*?"strike".*?>lost<.*?>tea<.*?>server1</s);
    expect(svg).toMatch(/"says harm".*?>eggs are lost</s);
  });

  it('has all errors in looks below the plate, with their fixes', () => {
    const details = { ...looking(() => ({ shape: 'cube' as 'disc' })), room: phone };
    const { problems, height, layout } = inFlightPicture(after(3), details);
    expect(
      problems.join(' ').match(/Fix: write "disc" or "tile" or "drum" or "sheet"/g),
    ).toHaveLength(3);
    expect(height).toBe(layout.height + 18 * problems.length);
  });

  it('aligns logs in a grid, and shows long ones whole', () => {
    const logs = (lengths: Readonly<Record<string, number>>) => {
      const items = (length = 0) =>
        Array.from({ length }, (_, at) => ({ text: `e${at + 1}`, isSettled: at === 0 }));
      const looks = looking((id) => ({ cells: { kind: 'log', items: items(lengths[id]) } }));
      const rows = svgOf(after(2), { ...looks, logs: 'grid', room: phone }).split('class="log"');
      return rows.slice(1).map((row) => {
        const cells = row.matchAll(/class="(entry[^"]*)">\s*<rect[^>]*? x="(\d+)".*?>(e\d+)</gs);
        return [...cells].map(([, kind, x, text]) => ({ kind, x, text }));
      });
    };
    const [one = [], other] = logs({ server1: 3, server2: 2 });
    expect(one.map(({ kind }) => kind)).toEqual(['entry committed', 'entry', 'entry']);
    expect(other).toEqual(one.slice(0, 2));
    for (const [length, room] of [
      [9, { ...phone, width: 808, height: 400 }],
      [60, phone],
    ] as const) {
      const items = Array.from({ length }, () => ({ text: 'a' }));
      const looks = looking(() => ({ cells: { kind: 'log', items } }));
      const svg = svgOf(after(2), { ...looks, logs: 'grid', room });
      expect(svg.match(/class="entry/g)).toHaveLength(length * after(2).state.processes.length);
    }
  });

  it('leaves a stranger out of the loop around a quorum', () => {
    const loopsAround = (...ids: readonly string[]) => {
      const loops = [{ around: ids, label: 'ballot 1' }];
      const looks = looking((id) => ({ shape: 'disc', loops: id === 'server1' ? loops : [] }));
      return svgOf(after(6), looks).match(/class="lasso/g)?.length;
    };
    expect([loopsAround('server1', 'server2'), loopsAround('server1', 'server3')]).toEqual([1, 2]);
  });
});

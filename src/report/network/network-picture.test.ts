import { describe, expect, it } from 'vitest';
import type { Partition } from '../../protocol/faults.ts';
import type { StateRecord } from '../../engine/system/view.ts';
import { pointOn } from './envelope-layout.ts';
import { isInside, overlaps } from '../geometry.ts';
import { processBox } from './network-layout.ts';
import { inFlightSvg, travelerSize } from './network-drawing.ts';
import { inFlightPicture } from './network-picture.ts';
import { withUserWords } from './network-step.ts';

/** So many processes, of which each has sent something to every other. */
function crowd(count: number): StateRecord {
  const ids = Array.from({ length: count }, (_, index) => `server${index + 1}`);
  return {
    processes: ids.map((id, index) => ({
      id,
      role: 'server',
      alive: index > 0,
      context: {},
      timers: [],
      state: index > 0 ? 'idle' : null,
    })),
    messages: ids.flatMap((from) =>
      ids.flatMap((to) => (from === to ? [] : [{ type: 'hello', from, to }])),
    ),
  };
}

/** A crowd whose processes have these roles. */
function crowdOf(...roles: readonly string[]): StateRecord {
  const { processes, messages } = crowd(roles.length);
  return {
    processes: processes.map((one, index) => ({ ...one, role: roles[index] ?? '' })),
    messages,
  };
}

function cut(...groups: readonly (readonly string[])[]): Partition {
  return { groups, oneWay: false };
}

describe('inFlightPicture', () => {
  it.each([2, 3, 5])('has %i processes, and no overlapping text', (count) => {
    const { processes, channels, width, height } = inFlightPicture(crowd(count));
    expect(processes).toHaveLength(count);
    expect(channels).toHaveLength(count * (count - 1));
    const boxes = [...processes, ...channels.flatMap(({ envelopes }) => envelopes)];
    const over = boxes.flatMap((box, index) =>
      boxes.slice(index + 1).filter((other) => overlaps(box, other)),
    );
    expect(over).toEqual([]);
    const outside = boxes.filter((box) => {
      return box.x < 0 || box.y < 0 || box.x + box.width > width || box.y + box.height > height;
    });
    expect(outside).toEqual([]);
  });

  it.each([
    [2, 350, 350],
    [3, 350, 350],
    [5, 350, 350],
    [6, 350, 350],
    [10, 350, 350],
    [3, 255, 300],
    [6, 800, 550],
    [6, 1880, 720],
    [10, 1880, 720],
  ])(
    'has %i processes in %i × %i pixels, which can be read and clicked',
    (count, width, height) => {
      const room = { width, height, isTouched: false };
      const picture = inFlightPicture(crowd(count), { room });
      // It has the shape of the room, unless the room is too small.
      const scale = width / picture.width;
      if (count <= 6) expect(picture.height * scale).toBeCloseTo(height);
      const { processes, channels } = picture;
      for (const [index, box] of processes.entries()) {
        expect(isInside(box, { x: 0, y: 0, ...picture })).toBe(true);
        expect(processes.slice(index + 1).filter((other) => overlaps(box, other))).toEqual([]);
      }
      const envelopes = channels.flatMap((channel) => channel.envelopes);
      expect(scale * Math.min(...envelopes.map((one) => one.height))).toBeGreaterThanOrEqual(24);
      const few = { ...crowd(count), messages: crowd(count).messages.slice(0, 2) };
      const touched = inFlightPicture(few, { room: { ...room, isTouched: true } });
      const [one, other] = touched.channels.flatMap((channel) => channel.envelopes);
      expect(scale * (one?.height ?? 0)).toBeCloseTo(44);
      if (one && other) expect(overlaps(one, other)).toBe(false);
    },
  );

  it('has names that can be read from the last row, on a projector', () => {
    const room = { width: 1880, height: 720, isTouched: false };
    for (const count of [1, 2, 3, 4, 5, 6]) {
      const { width } = inFlightPicture(crowd(count), { room });
      expect((processBox.name.size * room.width) / width).toBeGreaterThanOrEqual(28);
    }
  });

  it('has a column for each role, in which all that talk to each other see each other', () => {
    const { processes, messages } = crowdOf('client', 'client', 'server', 'server', 'server');
    const room = { width: 940, height: 560, isTouched: false };
    const picture = inFlightPicture({ processes, messages }, { room });
    const [one, other, ...servers] = picture.processes;
    expect(one?.x).toBe(other?.x);
    const right = (one?.x ?? 0) + (one?.width ?? 0);
    expect(Math.min(...servers.map(({ x }) => x))).toBeGreaterThan(right + 100);
    // The second server is beside the line between the others.
    const [first, second, third] = servers;
    expect(first?.x).toBe(third?.x);
    expect(second?.x).toBeGreaterThan((first?.x ?? 0) + (first?.width ?? 0) / 2);
  });

  it.each(['0 0 1 1 1 2', '0 1 1 1', '0 0 0 1 1'])(
    'has a row for each of the roles %s on a phone',
    (roles) => {
      const { processes } = crowdOf(...roles.split(' '));
      const room = { width: 366, height: 300, isTouched: true };
      const boxes = inFlightPicture({ processes, messages: [] }, { room }).processes;
      const rows = [...new Set(boxes.map(({ y }) => y))].sort((one, other) => one - other);
      expect(boxes.map(({ y }) => rows.indexOf(y)).join(' ')).toBe(roles);
      expect(
        boxes.filter((one) => boxes.some((other) => one !== other && overlaps(one, other))),
      ).toEqual([]);
    },
  );

  it.each([
    ['server client client', 366, 300],
    ['server client client', 940, 560],
    ['node node node client client', 940, 560],
    ['node node node client client', 1400, 800],
  ])(
    'bends arrows around the file and the processes %s in %i × %i pixels',
    (roles, width, height) => {
      const { processes, messages } = crowdOf(...roles.split(' '));
      const roleOf = (id: string) => processes.find((one) => one.id === id)?.role;
      const picture = inFlightPicture(
        { processes, messages: messages.filter(({ from, to }) => roleOf(from) !== roleOf(to)) },
        {
          room: { width, height, isTouched: false },
          looks: { processes: {}, resource: { name: 'file', usedBy: [] } },
        },
      );
      const boxes = [...picture.processes, ...(picture.resource ? [picture.resource] : [])];
      const hidden = picture.channels.filter(({ way }) =>
        Array.from({ length: 90 }, (_, index) => pointOn(way, 0.05 + index / 100)).some((point) =>
          boxes.some((box) => isInside({ ...point, width: 0, height: 0 }, box)),
        ),
      );
      expect(hidden.map(({ from, to }) => `${from} → ${to}`)).toEqual([]);
    },
  );

  it('ends an arrow outside the mark of a violation', () => {
    const { channels, processes } = inFlightPicture(crowd(2), { marked: new Set(['server2']) });
    expect(channels[0]?.way[2].x).toBeLessThan((processes[1]?.x ?? 0) - 7);
  });

  it('has the same positions whatever happens', () => {
    const placesOf = (...details: Parameters<typeof inFlightPicture>) =>
      inFlightPicture(...details).processes.map(({ x, y }) => [x, y]);
    const state = crowd(5);
    const partition = cut(['server1'], ['server2']);
    expect(placesOf(state, { partition })).toEqual(placesOf({ ...state, messages: [] }));
  });

  it('shows several messages on a phone without overlaps', () => {
    const room = { width: 350, height: 420, isTouched: false };
    const { processes } = crowd(6);
    // As in Paxos: one that asks three others, and one that listens.
    const messages = [
      ...['server3', 'server4', 'server5'].map((to) => ({ type: 'prepare', from: 'server1', to })),
      ...['server3', 'server4'].map((from) => ({ type: 'accepted', from, to: 'server6' })),
    ];
    const picture = inFlightPicture({ processes, messages }, { room });
    const envelopes = picture.channels.flatMap((channel) => channel.envelopes);
    expect(envelopes).toHaveLength(messages.length);
    const boxes = [...envelopes, ...picture.processes];
    const over = envelopes.flatMap((box, index) =>
      boxes.slice(index + 1).filter((other) => overlaps(box, other)),
    );
    expect(over).toEqual([]);
  });

  it('shows as many arguments of a message as fit, and never a part of one', () => {
    const { processes } = crowd(2);
    const message = { from: 'server1', to: 'server2', type: 'vote', term: 2, voteGranted: true };
    const { channels } = inFlightPicture({ processes, messages: [message] });
    expect(channels[0]?.envelopes[0]?.text).toBe('vote(term=2)');
    expect(channels[0]?.messages).toEqual(['vote(term=2, voteGranted=true)']);
  });

  it('connects an arrow to messages that do not fit on it', () => {
    const room = { width: 255, height: 300, isTouched: false };
    const { channels } = inFlightPicture(crowd(6), { room });
    const tied = channels.flatMap(({ tie, envelopes }) => (tie ? [{ tie, envelopes }] : []));
    expect(tied).not.toEqual([]);
    for (const { tie, envelopes } of tied) {
      const end = { ...tie.to, width: 0, height: 0 };
      expect(envelopes.some((envelope) => isInside(end, envelope))).toBe(true);
      expect(envelopes.some((envelope) => overlaps({ ...end, ...tie.from }, envelope))).toBe(false);
    }
  });

  it('counts equal messages, and the omitted ones', () => {
    const { processes } = crowd(2);
    const sent = ['a', 'b', 'b', 'c', 'd'].map((type) => ({
      type,
      from: 'server1',
      to: 'server2',
    }));
    const { channels } = inFlightPicture({ processes, messages: sent });
    expect(channels[0]?.messages).toEqual(['a', 'b ×2', 'c', 'd']);
    const drawn = (count: number, isBrief = false) =>
      inFlightPicture(
        { processes, messages: sent.slice(0, count) },
        { isBrief },
      ).channels[0]?.envelopes.map(({ text, messages }) => [text, ...messages]);
    expect(drawn(3, true)).toEqual([
      ['a', 0],
      ['b ×2', 1, 2],
    ]);
    expect(drawn(5)).toEqual([
      ['a', 0],
      ['b ×2', 1, 2],
      ['and 2 more', 3, 4],
    ]);
    expect(drawn(3)).toEqual([
      ['a', 0],
      ['b', 1],
      ['b', 2],
    ]);
  });

  it('has a text description', () => {
    const partition = cut(['server1'], ['server2']);
    const svg = inFlightSvg(crowd(2), { title: 'Two servers', theme: 'light', partition });
    expect(svg).toContain('>Two servers</title>');
    expect(svg).toContain(
      'server1 (side 1) is down. server2 (side 2) is idle. From server1 to server2: hello.',
    );
    expect(svg).toContain('The network is partitioned: server1 | server2');
    expect(svg).not.toContain('var(--');
  });

  it('shows what a process is doing in the words of its look, unless it is down', () => {
    const look = { state: 'holding the lock' };
    const looks = { processes: { server1: look, server2: look }, resource: undefined };
    const states = inFlightPicture(crowd(3), { looks }).processes.map(({ state }) => state);
    expect(states).toEqual(['down', 'holding the lock', 'idle']);
  });

  it('draws a partition as a wall between neighbors on different sides', () => {
    const walls = (count: number, partition: Partition) =>
      inFlightPicture(crowd(count), { partition }).wall.map(({ to, oneWay }) => [
        Math.round(to.x),
        Math.round(to.y),
        oneWay,
      ]);
    // Two stand beside each other: the wall between them goes from the top to the bottom.
    const { wall, width, height } = inFlightPicture(crowd(2), {
      partition: cut(['server1'], ['server2']),
    });
    expect(wall.map(({ from, to }) => [from.x, to.x, Math.abs(from.y - to.y)])).toEqual([
      [width / 2, width / 2, height],
    ]);
    // Of four on a ring, the first two are cut from the last two. The second and the fourth are opposite each other.
    expect(walls(4, cut(['server1', 'server2'], ['server3', 'server4']))).toHaveLength(3);
    const oneWay = { ...cut(['server1'], ['server2', 'server3', 'server4']), oneWay: true };
    expect(new Set(walls(4, oneWay).map((piece) => piece[2]))).toEqual(new Set([true]));
    // A bridge, and who is in no group, has no wall beside it.
    const bridge = cut(['server1', 'server2'], ['server2', 'server3']);
    expect(walls(3, bridge)).toHaveLength(1);
    expect(walls(3, cut(['server1'], ['server2']))).toHaveLength(1);
    const { processes } = inFlightPicture(crowd(3), { partition: bridge });
    expect(processes.map(({ side }) => side)).toEqual(['side 1', 'sides 1 and 2', 'side 2']);
  });

  it('draws timers as rings, with the remaining ticks in timed models', () => {
    const [first, second] = crowd(2).processes;
    if (first === undefined || second === undefined) throw new Error('A crowd has two.');
    const timers = ['a', 'b', 'c', 'd'];
    const processes = [
      { ...first, timers },
      { ...second, timers: ['a', 'b'], ticks: { a: 3, b: 1 } },
    ];
    const picture = inFlightPicture({ processes, messages: [] });
    const [armed, timed] = picture.processes.map((one) =>
      one.timers.map(({ text, says }) => [text, says]),
    );
    expect(armed).toEqual([['', 'a is armed, b is armed, c is armed, d is armed']]);
    expect(timed).toEqual([
      ['3', 'a fires in 3 ticks'],
      ['1', 'b fires in 1 tick'],
    ]);
    const svg = inFlightSvg({ processes, messages: [] }, { title: 'Timers' });
    expect(svg.match(/<circle/g)).toHaveLength(3);
    expect(svg).toContain('server2 is idle; a fires in 3 ticks; b fires in 1 tick.');
  });

  it('shows the request of a user and the reply to it beside the messages', () => {
    const { processes, messages } = crowd(3);
    const room = { width: 366, height: 304, isTouched: false };
    const picture = inFlightPicture({ processes, messages: messages.slice(0, 2) }, { room });
    const envelopes = picture.channels.flatMap((channel) => channel.envelopes);
    const text = 'to the client: v2 is committed';
    const { width, height } = travelerSize(text);
    for (const { id } of processes) {
      for (const words of [{ request: { to: id, text } }, { reply: { from: id, text } }]) {
        const { traveler } = withUserWords(picture, words);
        const { x = 0, y = 0 } = traveler?.to ?? {};
        const box = { x: x - width / 2, y: y - height / 2, width, height };
        expect(traveler?.text).toBe(text);
        expect([...envelopes, ...picture.processes].filter((one) => overlaps(one, box))).toEqual(
          [],
        );
      }
    }
  });

  it('draws messages from outside the system', () => {
    const { processes } = crowd(2);
    const messages = [{ type: 'ask', from: 'user', to: 'server2' }];
    expect(inFlightPicture({ processes, messages }).channels).toHaveLength(1);
  });
});

describe('a log', () => {
  /** The cells below a server whose first two entries are committed. */
  function cellsOf(length: number): readonly string[] {
    const log = Array.from({ length }, (_, at) => ({
      text: `v${at + 1}`,
      color: at + 1,
      isCommitted: at < 2,
    }));
    const looks = { processes: { server2: { log } }, resource: undefined };
    const svg = inFlightSvg(crowd(3), { title: 'Logs', looks });
    const cells = svg.matchAll(
      /<g class="(entry[^"]*)" style="--entry: ([^"]+)">.*?>([^<>]+)<\/text>/gs,
    );
    return [...cells].map(([, kind, color, text]) => `${text}: ${kind} ${color}`);
  }

  it('has entries in the colors of their numbers, and marks the committed ones', () => {
    expect(cellsOf(3)).toEqual([
      'v1: entry committed var(--process-1)',
      'v2: entry committed var(--process-2)',
      'v3: entry var(--process-3)',
    ]);
  });

  it('counts the first entries if there is no room for all', () => {
    const cells = cellsOf(9);
    expect(cells[0]).toBe(`+${10 - cells.length}: entry none`);
    expect(cells.at(-1)).toMatch(/^v9/);
  });
});

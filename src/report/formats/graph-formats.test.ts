import { describe, expect, it } from 'vitest';
import type { StateGraph } from '../../traces/simulation/state-graph.ts';
import { graphAut, graphDot, graphJson, graphMermaid, traceDot } from './graph-formats.ts';
import {
  lampGraph,
  sampleModel,
  sampleProtocol,
  sampleTrace,
  stimulus,
} from '../samples.fixture.ts';

/** A graph of one state with a loop. */
function loop(label: string, action = 'stimulus go at a'): StateGraph {
  const record = { processes: [], messages: [] };
  return {
    model: { ...sampleModel, protocol: { ...sampleProtocol, id: 'loop' } },
    states: [{ id: 0, label, initial: true, record }],
    edges: [{ from: 0, to: 0, label: action }],
    complete: true,
  };
}

describe('graphDot', () => {
  it('marks the initial states, and draws transitions between the same states together', () => {
    expect(graphDot(lampGraph)).toBe(String.raw`digraph "light" {
  // 2 states, 4 transitions
  fontname="Helvetica"
  node [shape=box style=rounded fontname="Helvetica" fontsize=10]
  edge [fontname="Helvetica" fontsize=9 arrowsize=0.7]
  start [shape=point label=""]
  start -> 0
  start -> 1
  0 [label="lamp: off\l" style="rounded,bold"]
  1 [label="lamp: on\lswitch hand → lamp\l" style="rounded,bold"]
  0 -> 1 [label="deliver switch hand → lamp\nstimulus \"on\" at lamp"]
  1 -> 0 [label="timeout fade at lamp"]
  1 -> 1 [label="drop a\\b hand → lamp" style=dashed color=gray40]
}
`);
  });

  it('says when states are missing', () => {
    const lines = graphDot({ ...lampGraph, complete: false }).split('\n');
    expect(lines[2]).toBe('  label="The first 2 states; more are reachable." labelloc=t');
  });

  it('breaks long labels', () => {
    const state = `server: waiting votes=${'x'.repeat(12)} round=1 leader=server2`;
    const text = graphDot(loop(state, 'deliver requestVote(term=3) candidate1 → voter2'));
    expect(text).toContain(
      String.raw`0 [label="server: waiting votes=xxxxxxxxxxxx round=1\l    leader=server2\l"`,
    );
    expect(text).toContain(
      String.raw`0 -> 0 [label="deliver requestVote(term=3)\ncandidate1 → voter2"`,
    );
  });

  it.each([
    ['a"b', String.raw`a\"b`],
    ['a\\N', String.raw`a\\N`],
    ['&lt;', '&amp;lt;'],
    ['a\u0007', String.raw`a\\u0007`],
  ])('escapes %j', (text, escaped) => {
    expect(graphDot(loop(text))).toContain(`0 [label="${escaped}\\l"`);
    expect(graphDot(loop('', text))).toContain(`0 -> 0 [label="${escaped}"`);
  });
});

describe('graphAut', () => {
  it('numbers the states as they are when there is one initial state', () => {
    const states = lampGraph.states.map((state) => ({ ...state, initial: state.id === 0 }));
    expect(graphAut({ ...lampGraph, states })).toBe(
      [
        'des (0, 4, 2)',
        '(0, "deliver switch hand -> lamp", 1)',
        String.raw`(0, "stimulus \u0022on\u0022 at lamp", 1)`,
        '(1, "timeout fade at lamp", 0)',
        String.raw`(1, "drop a\u005cb hand -> lamp", 1)`,
        '',
      ].join('\n'),
    );
  });

  it('adds a state 0 before several initial states, with internal actions to them', () => {
    expect(graphAut(lampGraph)).toBe(
      [
        'des (0, 6, 3)',
        '(0, i, 1)',
        '(0, i, 2)',
        '(1, "deliver switch hand -> lamp", 2)',
        String.raw`(1, "stimulus \u0022on\u0022 at lamp", 2)`,
        '(2, "timeout fade at lamp", 1)',
        String.raw`(2, "drop a\u005cb hand -> lamp", 2)`,
        '',
      ].join('\n'),
    );
  });

  it('is one action for mCRL2, whatever a string or a name has', () => {
    const labelOf = (label: string) =>
      graphAut({ ...lampGraph, edges: [{ from: 0, to: 1, label }] }).split('\n')[3];
    expect(labelOf('deliver vote(term=3) a → b')).toBe('(1, "deliver vote(term=3) a -> b", 2)');
    expect(labelOf('deliver vote(to="a)|b") a → b')).toBe(
      String.raw`(1, "deliver vote(to=\u0022a\u0029\u007cb\u0022) a -> b", 2)`,
    );
    expect(labelOf('stimulus :) at lamp')).toBe(String.raw`(1, "stimulus :\u0029 at lamp", 2)`);
  });

  it('has ASCII characters only, and one transition a line', () => {
    const edges = [{ from: 0, to: 1, label: 'stimulus é\n💥 at lamp' }];
    expect(graphAut({ ...lampGraph, edges }).split('\n')[3]).toBe(
      String.raw`(1, "stimulus \u00e9\n\ud83d\udca5 at lamp", 2)`,
    );
  });
});

describe('graphJson', () => {
  it('has a line for each state and each edge', () => {
    expect(graphJson(lampGraph)).toBe(String.raw`{
  "format": "faultline-graph",
  "version": 1,
  "protocol": "light",
  "size": null,
  "parameters": {},
  "mutation": null,
  "network": {"order":"unordered"},
  "faults": {},
  "complete": true,
  "states": [
    {"id":0,"initial":true,"label":"lamp: off","processes":[{"id":"lamp","role":"lamp","alive":true,"state":"off","context":{},"timers":[]}],"messages":[]},
    {"id":1,"initial":true,"label":"lamp: on\nswitch hand → lamp","processes":[{"id":"lamp","role":"lamp","alive":true,"state":"on","context":{},"timers":["fade"]}],"messages":[{"type":"switch","from":"hand","to":"lamp"}]}
  ],
  "edges": [
    {"from":0,"to":1,"label":"deliver switch hand → lamp"},
    {"from":0,"to":1,"label":"stimulus \"on\" at lamp"},
    {"from":1,"to":0,"label":"timeout fade at lamp"},
    {"from":1,"to":1,"label":"drop a\\b hand → lamp"}
  ]
}
`);
  });

  it('is JSON, with empty lists too', () => {
    expect(JSON.parse(graphJson({ ...lampGraph, edges: [], complete: false }))).toMatchObject({
      format: 'faultline-graph',
      version: 1,
      complete: false,
      states: [{ id: 0 }, { id: 1 }],
      edges: [],
    });
  });
});

describe('graphMermaid', () => {
  it('has an arrow to each initial state, and draws transitions between the same states together', () => {
    expect(graphMermaid(lampGraph)).toBe(`stateDiagram-v2
  %% 2 states, 4 transitions
  s0 : lamp#58; off
  s1 : lamp#58; on<br/>switch hand → lamp
  [*] --> s0
  [*] --> s1
  s0 --> s1 : deliver switch hand → lamp<br/>stimulus #34;on#34; at lamp
  s1 --> s0 : timeout fade at lamp
  s1 --> s1 : drop a#92;b hand → lamp
`);
  });

  it('says when states are missing', () => {
    expect(graphMermaid({ ...lampGraph, complete: false }).split('\n')[4]).toBe(
      '  note right of s0 : The first 2 states#59; more are reachable.',
    );
  });

  it('writes what Mermaid would read as syntax as entities', () => {
    const edges = [{ from: 0, to: 1, label: 'a; %%{b}: direction LR' }];
    expect(graphMermaid({ ...lampGraph, edges })).toContain(
      '  s0 --> s1 : a#59; #37;#37;#123;b#125;#58; #100;irection LR\n',
    );
  });

  it('breaks long labels', () => {
    const edges = [{ from: 0, to: 1, label: 'deliver requestVote(term=3) candidate1 → voter2' }];
    expect(graphMermaid({ ...lampGraph, edges })).toContain(
      'deliver requestVote(term=3)<br/>candidate1 → voter2\n',
    );
  });
});

const steps = ['on', 'off'].map((event) => ({ action: stimulus(event, 'lamp') }));
const trace = sampleTrace({ processes: { lamp: 'dark' }, steps });

/** The edges between states. */
function edgesIn(dot: string): readonly string[] {
  return dot.match(/\d+ -> \d+ \[label="[^"]*"/g) ?? [];
}

describe('trace dot', () => {
  it('has the states of a trace in a row, with its steps between them', () => {
    const dot = traceDot(trace);
    expect(dot).toContain(String.raw`0 [label="lamp: dark\l"`);
    expect(edgesIn(dot)).toEqual([
      '0 -> 1 [label="1. stimulus on at lamp"',
      '1 -> 2 [label="2. stimulus off at lamp"',
    ]);
  });

  it.each([
    [0, 2, '1 -> 0 [label="2. stimulus off at lamp"'],
    [2, 3, '2 -> 2 [label="nothing more happens"'],
  ])('leads back where the cycle begins after %i steps', (start, count, last) => {
    const edges = edgesIn(traceDot({ ...trace, cycle: { start, fairBecause: [] } }));
    expect([edges.length, edges.at(-1)]).toEqual([count, last]);
  });
});

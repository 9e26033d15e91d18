// Model-based testing with fast-check alone: random commands drive a class and its model, and
// compare the two. The model is the coordinator's chart of two-phase commit.
import * as fc from 'fast-check';
import { coordinator } from 'faultline/specs/two-phase-commit';
import { expect, it } from 'vitest';
import { createActor, SimulatedClock, type Actor } from 'xstate';

const participants = ['participant1', 'participant2', 'participant3'];

/** The system under test. */
class Coordinator {
  decision: 'commit' | 'abort' | null = null;
  protected yesVotes: string[] = [];

  receiveYes(from: string) {
    if (!this.yesVotes.includes(from)) this.count(from);
  }
  receiveNo() {
    this.decision ??= 'abort';
  }
  timeOut() {
    this.decision ??= 'abort';
  }
  protected count(from: string) {
    this.yesVotes.push(from);
    if (this.yesVotes.length === participants.length) this.decision ??= 'commit';
  }
}

/** The planted bug: a duplicated vote counts twice. */
class CountingCoordinator extends Coordinator {
  override receiveYes(from: string) {
    this.count(from);
  }
}

interface Model {
  readonly chart: Actor<typeof coordinator>;
  readonly clock: SimulatedClock;
}

// A command has a precondition, `check`. Its `run` applies it to both sides, and compares them.
class Vote implements fc.Command<Model, Coordinator> {
  readonly from: string;
  readonly vote: 'yes' | 'no';
  constructor(from: string, vote: 'yes' | 'no') {
    this.from = from;
    this.vote = vote;
  }
  check = () => true;
  run({ chart }: Model, real: Coordinator) {
    chart.send({ type: this.vote, from: this.from });
    if (this.vote === 'yes') real.receiveYes(this.from);
    else real.receiveNo();
    expect(real.decision).toBe(chart.getSnapshot().context.decision);
  }
  toString = () => `${this.vote}(${this.from})`;
}

class Timeout implements fc.Command<Model, Coordinator> {
  check = ({ chart }: Model) => chart.getSnapshot().matches('waiting');
  run({ chart, clock }: Model, real: Coordinator) {
    clock.increment(1000);
    real.timeOut();
    expect(real.decision).toBe(chart.getSnapshot().context.decision);
  }
  toString = () => 'timeout';
}

const voter = fc.constantFrom(...participants);
const commands = fc.commands([
  voter.map((from) => new Vote(from, 'yes')),
  voter.map((from) => new Vote(from, 'no')),
  fc.constant(new Timeout()),
]);

/** For every sequence of commands, the class decides as the chart does. */
const followsChart = (Real: typeof Coordinator) =>
  fc.property(commands, (sequence) => {
    const clock = new SimulatedClock();
    const chart = createActor(coordinator, { input: { participants }, clock }).start();
    chart.send({ type: 'begin' });
    fc.modelRun(() => ({ model: { chart, clock }, real: new Real() }), sequence);
  });

const options = { seed: Number(process.env.FAST_CHECK_SEED ?? 1), numRuns: 1000 };

it('passes the correct coordinator', async () => {
  await fc.assert(followsChart(Coordinator), options);
});

it('catches a coordinator that counts a vote twice, and shrinks the run to three votes', async () => {
  const test = fc.assert(followsChart(CountingCoordinator), options);
  await expect(test).rejects.toThrow(/Counterexample: \[yes\(\w+\),yes\(\w+\),yes\(\w+\) /);
});

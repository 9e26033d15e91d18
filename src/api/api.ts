/**
 * Declare a protocol, check it, and show the results.
 *
 * Most protocols need only these twenty names:
 *
 * - Declare a protocol: {@link defineProtocol}, {@link role}, {@link processIds}, {@link integer},
 *   {@link boolean}, {@link choice}
 * - Write its charts: {@link send}, {@link reply}, {@link broadcast}, {@link Sent},
 *   {@link Received}
 * - Write its properties: {@link propertiesFor}, {@link weak}, {@link monitor}
 * - Check it: {@link check}, {@link walk}
 * - Test it, with `faultline/testing`: {@link faultline/testing!expectHolds | expectHolds},
 *   {@link faultline/testing!expectCaught | expectCaught},
 *   {@link faultline/testing!expectNoViolation | expectNoViolation},
 *   {@link faultline/testing!expectConforms | expectConforms}
 *
 * @module faultline
 */

// Declare a protocol.
export {
  defineProtocol,
  type AllowedSurvivors,
  type Promises,
  type MutationsOf,
  type Protocol,
} from '../protocol/protocol.ts';
export { monitor, type Monitor } from '../protocol/monitor.ts';
export type { TextbookRun } from '../protocol/textbook-run.ts';
export { protocolOfMachine } from '../check/machine/protocol-of-machine.ts';
export type { MachineEvent, MachineNotes, SingleMachine } from '../protocol/machine.ts';
export {
  nonceType,
  processIds,
  role,
  type Envelope,
  type NonceEvent,
  type ProcessId,
  type Received,
  type Sent,
} from '../protocol/role.ts';
export {
  program,
  type ProgramHandlers,
  type ProgramHost,
  type ProgramOptions,
  type ProgramStorage,
} from '../protocol/program.ts';
export { boolean, choice, integer, type ValuesOf } from '../protocol/parameters.ts';
export type { Budgets } from '../protocol/budgets.ts';
export type { Faults, Network, Time } from '../protocol/faults.ts';
export {
  defaultFairness,
  strong,
  weak,
  type ActionClass,
  type Fairness,
} from '../protocol/fairness.ts';
export { propertiesFor, type AbstractProcess, type AbstractState } from '../protocol/property.ts';
export {
  type LookCell,
  type LookCells,
  type LookValue,
  type LooksOf,
  type RunSoFar,
  type SentencesOf,
  type ProcessLook,
  type Scene,
  type SceneCell,
  type SharedResource,
} from '../protocol/looks.ts';
export { withTag, type ViewOf } from '../protocol/view.ts';

// Write its charts and monitors.
export { alterChart, type ChartChange } from '../protocol/chart-change.ts';
export {
  broadcast,
  reply,
  send,
  sharedEffect,
  withEvent,
  type SharedEffect,
} from '../protocol/send.ts';
export { historyIn, linearizable, type Heard, type Told } from '../protocol/linearizable.ts';
export { observer, type Rules } from '../protocol/observer.ts';
export { pairwise } from '../protocol/pairwise.ts';
export type { History, Operation } from '../protocol/history.ts';

// Check it.
export { check, checkSync, CheckRun } from '../check/check.ts';
export type { AsyncCheckOptions } from '../searches/options.ts';
export type { CheckOptions } from '../searches/options.ts';
export type { CheckResult } from '../check/result.ts';
export type { CoveringResult, ZonesResult } from '../engine/verdict/verdict.ts';
export type { RunBound } from '../engine/verdict/run-bound.ts';
export type { Livelock, Scope } from '../engine/verdict/verdict.ts';
export type { SearchName, SearchReport } from '../searches/outcome.ts';
export type { Checkpoint, CheckSnapshot } from '../engine/verdict/checkpoint.ts';
export type { Workers } from '../engine/explore/workers.ts';
export type { IdleMessages, IdleType, StateProfile } from '../check/coverage/state-profile.ts';
export type { ValueCount } from '../searches/value-counts.ts';
export type { CoverageItem, CoverageKind } from '../searches/coverage-log.ts';
export type { SpecCoverage } from '../searches/exercised-parts.ts';
export type {
  MachineFinding,
  MachineFindingKind,
  MachineFindings,
} from '../check/machine/finding.ts';
export type { ObsoleteUse } from '../engine/verdict/obsolete-reduction.ts';
export type {
  ConstantValue,
  CutOff,
  AbsentName,
  PropertyResult,
  SearchOrder,
  Verdict,
} from '../engine/verdict/verdict.ts';
export {
  checkFaultLevels,
  type FaultLevelOptions,
  type FaultLevels,
} from '../check/fault-levels.ts';
export type { FaultLevel } from '../check/result.ts';
export {
  walk,
  walkSync,
  type AsyncWalkOptions,
  type WalkedProperty,
  type WalkOptions,
  type WalkResult,
} from '../check/run-walks.ts';
export {
  mutate,
  type MutantResult,
  type MutateOptions,
  type MutateProgress,
  type MutateResult,
} from '../check/mutate/mutate.ts';
export type { MutantOutcome } from '../check/mutate/judge-mutants.ts';
export { mutationEntry } from '../check/mutate/mutation-entry.ts';
export { modelOf, type ModelChoices } from '../protocol/model.ts';
export { Simulation } from '../traces/simulation/simulation.ts';
export type { Choice, Judgement } from '../traces/simulation/stepper.ts';
export {
  stateGraph,
  type GraphOptions,
  type StateGraph,
} from '../traces/simulation/state-graph.ts';
export { FaultlineError, type ErrorCode } from '../base/errors.ts';
export { SpecError, type Trace, type TraceStep } from '../engine/verdict/trace.ts';

// Save and replay traces.
export {
  traceToJson,
  type AboutTrace,
  type TraceFile,
  type ItfTrace,
} from '../traces/files/trace-file.ts';
export { anyTraceFromJson, replayTrace, traceFromJson } from '../traces/files/replay.ts';
export { replayItf, type ReplayedItf, type ReplayItfOptions } from '../traces/files/replay-itf.ts';
export { shortenTrace, type ActionsTaken } from '../searches/walks/shorten.ts';
export { abstractTrace, type AbstractStep, type AbstractTrace } from '../engine/refinement.ts';

// Compare logs with the protocol.
export type { FollowedStep } from '../traces/logs/explanation.ts';
export { LogFollower, type FollowOptions, type Unexplained } from '../traces/logs/follow-log.ts';
export type {
  LoggedMessage,
  LoggedProcess,
  LoggedReceipt,
  LogRules,
  RoleLogRules,
  SendVerdict,
} from '../protocol/log-rules.ts';
export { modelForLogs, type LoggedEvent, type OptionalKind } from '../traces/logs/logged-event.ts';
export { LogMerger } from '../traces/logs/merge-logs.ts';

// Print results.
export {
  checkJson,
  checkText,
  levelsJson,
  levelsText,
  mutateText,
  traceText,
  walkJson,
  walkText,
} from './reports.ts';
export type { CheckTextOptions, LevelsTextOptions } from '../report/text/check-text.ts';
export type { AboutCheck, CheckJson, LevelsJson, WalkJson } from '../report/formats/check-json.ts';
export { mutateJson, type MutateJson } from '../report/formats/mutate-json.ts';
export type { MutateTextOptions } from '../report/text/mutate-text.ts';
export type { WalkTextOptions } from '../report/text/walk-text.ts';
export { valueSet } from '../protocol/plain-data.ts';
export type { TraceTextOptions } from '../report/text/trace-text.ts';
export { plainPalette, type Palette, type TextOptions } from '../report/text-layout.ts';

// Draw and export traces.
export { mermaidSequence, shivizLog } from './reports.ts';
export { traceItf } from '../traces/files/trace-itf.ts';
export {
  spacetimeSvg,
  spacetimeSvgPages,
  type SpacetimeSvgOptions,
} from '../report/pictures/spacetime/svg.ts';
export { spacetimePages, type PagesOptions } from '../report/pictures/spacetime/pages.ts';
export type {
  MessageArrow as Arrow,
  Band,
  Chip,
  Cut,
  Happening,
  Heading,
  Label,
  Lane,
  StepRow as Row,
  Spacetime,
  Stretch,
  TimerLine,
} from '../report/pictures/spacetime/diagram.ts';
export type { Mark } from '../report/step-words.ts';

// Draw and export state graphs.
export {
  graphAut,
  graphDot,
  graphJson,
  graphMermaid,
  type GraphJson,
} from '../report/formats/graph-formats.ts';
export { graphSvg, type GraphSvgOptions } from '../report/pictures/state-graph/svg.ts';
export { graphPicture, type GraphPictureOptions } from '../report/pictures/state-graph/picture.ts';
export type {
  DepthBar,
  GraphPictureEdge,
  GraphPicture,
  GraphView,
  GraphPictureNode,
} from '../report/pictures/state-graph/merge-states.ts';

// Write lessons for the lab.
export {
  lesson,
  reaches,
  violates,
  type Goal,
  type Lesson,
  type Moment,
} from '../traces/lessons/lesson.ts';
export { followLesson, type FollowedStage } from '../traces/lessons/follow-lesson.ts';

/**
 * The internal names that our tests, page generators and bundled specs import as
 * `#faultline/internal`. Any version can change them. A built spec gets only those that
 * `for-specs.ts` exports, too.
 *
 * @module
 * @internal
 */

export { coreOf } from '../protocol/groups.ts';
export { ltlText, parseLtl, type LtlFormula } from '../protocol/ltl.ts';
export type { SequentialObject } from '../protocol/history.ts';
export { linearization } from '../protocol/linearizable.ts';
export type { Placed } from '../protocol/order-search.ts';
export {
  chartOutline,
  type ChartOutline,
  type OutlineArrow,
  type OutlineState,
} from '../engine/statechart/chart-outline.ts';
export { publicStart } from '../engine/reference/public-step.ts';
export { Reference } from '../engine/reference/reference.ts';
export { TimerNames } from '../engine/reference/reference-records.ts';
export type { ReferenceState } from '../engine/reference/reference-state.ts';
export { startedStep } from '../engine/reference/reference-steps.ts';
export { labelOf, type Action, type EventData } from '../engine/system/action.ts';
export { isLiveness } from '../protocol/property.ts';
export type { Frame, Note, ShardLink } from '../searches/cluster/shard-log.ts';
export { checkTogether } from '../check/cluster-check.ts';
export type { ClusterOptions } from '../searches/cluster/adapter.ts';
export { doubtsAbout } from '../check/doubts.ts';
export { searchModes, type SearchMode } from '../searches/modes.ts';
export { Random } from '../base/random.ts';
export { buchiOf, type TemporalFormula, type Buchi } from '../engine/explore/liveness/buchi.ts';
export {
  exploredSteps,
  type ExploredSteps,
  type ExploredStepsOptions,
  mergedSteps,
  partsAlong,
  type PartAlong,
} from '../check/coverage/explored-steps.ts';
export { Exchanges } from '../searches/symmetry/process-exchange.ts';
export { storedSlots } from '../engine/verdict/trace.ts';
export { messageFields, type MessageField } from '../check/coverage/message-fields.ts';
export { traceJsonSchema } from '../traces/files/json-schema.ts';
export {
  chartLayout,
  type ChartLayout,
  type PlacedArrow,
  type PlacedState,
} from '../report/pictures/chart/layout.ts';
export type { LayoutEngine } from '../report/pictures/chart/graph.ts';
export {
  chartPicture,
  type ChartMarks,
  type ChartOverlay,
  coverageOf,
  traceInChart,
  type TraceInChart,
} from '../report/pictures/chart/picture.ts';
export {
  flowLayout,
  type FlowLayout,
  flowPicture,
  flowMermaid,
} from '../report/pictures/message-flow.ts';
export { propertyText, quantifiers } from '../report/text/check-text.ts';
export { pictureText, type Picture, type PictureOptions } from '../report/pictures/svg.ts';
export type { Fixed } from '../protocol/records.ts';
export type { Role } from '../protocol/role.ts';
export { asServer, type ServerChart } from '../protocol/server.ts';
export {
  runsLate,
  openConnection,
  type LateClosing,
  type LateRequest,
} from '../protocol/late-requests.ts';
export { tiesField, tiesIn, withTies, type Tie } from '../protocol/ties.ts';
export { requireShape, shape, type Shape } from '../protocol/shape.ts';
export { assignmentOf, eventsEmittedBy } from '../engine/xstate.ts';
export { withAnswer, withCall } from '../protocol/history.ts';
export { searchWorkers } from '../searches/plain/parallel-rounds.ts';
export { errorCodes } from '../base/errors.ts';
export { isExplained } from '../traces/logs/follow-log.ts';
export { traceOfLog } from '../traces/logs/merge-logs.ts';

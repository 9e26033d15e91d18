/**
 * Declare a protocol, check it, and show the results.
 *
 * Most protocols need only these twenty names:
 *
 * - Declare a protocol: `defineProtocol`, `role`, `processIds`, `integer`, `boolean`, `choice`
 * - Write its charts: `send`, `reply`, `broadcast`, `Sent`, `Received`
 * - Write its properties: `propertiesFor`, `weak`, `monitor`
 * - Check it: `check`, `walk`
 * - Test it, with `faultline/testing`: `expectHolds`, `expectCaught`, `expectNoViolation`, `expectConforms`
 *
 * @module faultline
 */

export * from './api/api.ts';

// These names stay importable for existing programs. An editor strikes a name out only if it has a tag of its own.
export {
  /** @deprecated Internal to Faultline. */
  ltlText,
  /** @deprecated Internal to Faultline. */
  parseLtl,
  /** @deprecated Internal to Faultline. */
  type LtlFormula,
  /** @deprecated Internal to Faultline. */
  type SequentialObject,
  /** @deprecated Internal to Faultline. */
  linearization,
  /** @deprecated Internal to Faultline. */
  type Placed,
  /** @deprecated Internal to Faultline. */
  chartOutline,
  /** @deprecated Internal to Faultline. */
  type ChartOutline,
  /** @deprecated Internal to Faultline. */
  type OutlineArrow,
  /** @deprecated Internal to Faultline. */
  type OutlineState,
  /** @deprecated Internal to Faultline. */
  publicStart,
  /** @deprecated Internal to Faultline. */
  Reference,
  /** @deprecated Internal to Faultline. */
  startedStep,
  /** @deprecated Internal to Faultline. */
  TimerNames,
  /** @deprecated Internal to Faultline. */
  type ReferenceState,
  /** @deprecated Internal to Faultline. */
  labelOf,
  /** @deprecated Internal to Faultline. */
  type Action,
  /** @deprecated Internal to Faultline. */
  type EventData,
  /** @deprecated Internal to Faultline. */
  isLiveness,
  /** @deprecated Internal to Faultline. */
  type Frame,
  /** @deprecated Internal to Faultline. */
  type Note,
  /** @deprecated Internal to Faultline. */
  type ShardLink,
  /** @deprecated Internal to Faultline. */
  checkTogether,
  /** @deprecated Internal to Faultline. */
  type ClusterOptions,
  /** @deprecated Internal to Faultline. */
  searchModes,
  /** @deprecated Internal to Faultline. */
  type SearchMode,
  /** @deprecated Internal to Faultline. */
  Random,
  /** @deprecated Internal to Faultline. */
  buchiOf,
  /** @deprecated Internal to Faultline. */
  type TemporalFormula,
  /** @deprecated Internal to Faultline. */
  type Buchi,
  /** @deprecated Internal to Faultline. */
  exploredSteps,
  /** @deprecated Internal to Faultline. */
  type ExploredSteps,
  /** @deprecated Internal to Faultline. */
  type ExploredStepsOptions,
  /** @deprecated Internal to Faultline. */
  mergedSteps,
  /** @deprecated Internal to Faultline. */
  partsAlong,
  /** @deprecated Internal to Faultline. */
  type PartAlong,
  /** @deprecated Internal to Faultline. */
  Exchanges,
  /** @deprecated Internal to Faultline. */
  storedSlots,
  /** @deprecated Internal to Faultline. */
  messageFields,
  /** @deprecated Internal to Faultline. */
  type MessageField,
  /** @deprecated Internal to Faultline. */
  traceJsonSchema,
  /** @deprecated Internal to Faultline. */
  chartLayout,
  /** @deprecated Internal to Faultline. */
  type ChartLayout,
  /** @deprecated Internal to Faultline. */
  type PlacedArrow,
  /** @deprecated Internal to Faultline. */
  type PlacedState,
  /** @deprecated Internal to Faultline. */
  type LayoutEngine,
  /** @deprecated Internal to Faultline. */
  chartPicture,
  /** @deprecated Internal to Faultline. */
  type ChartMarks,
  /** @deprecated Internal to Faultline. */
  type ChartOverlay,
  /** @deprecated Internal to Faultline. */
  coverageOf,
  /** @deprecated Internal to Faultline. */
  traceInChart,
  /** @deprecated Internal to Faultline. */
  type TraceInChart,
  /** @deprecated Internal to Faultline. */
  flowLayout,
  /** @deprecated Internal to Faultline. */
  type FlowLayout,
  /** @deprecated Internal to Faultline. */
  flowPicture,
  /** @deprecated Internal to Faultline. */
  flowMermaid,
  /** @deprecated Internal to Faultline. */
  propertyText,
  /** @deprecated Internal to Faultline. */
  quantifiers,
  /** @deprecated Internal to Faultline. */
  pictureText,
  /** @deprecated Internal to Faultline. */
  type Picture,
  /** @deprecated Internal to Faultline. */
  type PictureOptions,
  /** @deprecated Internal to Faultline. */
  type Fixed,
  /** @deprecated Internal to Faultline. */
  type Role,
  /** @deprecated Internal to Faultline. */
  asServer,
  /** @deprecated Internal to Faultline. */
  type ServerChart,
  /** @deprecated Internal to Faultline. */
  requireShape,
  /** @deprecated Internal to Faultline. */
  shape,
  /** @deprecated Internal to Faultline. */
  type Shape,
} from './api/internal.ts';

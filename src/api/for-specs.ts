// The part of the checker that bundled specs import as `#faultline` and `#faultline/internal`, in
// the command and in the lab. It is small, so that both start fast.
export { FaultlineError } from '../base/errors.ts';
export { boolean, choice, integer } from '../protocol/parameters.ts';
export { nonceType, processIds, role } from '../protocol/role.ts';
export { monitor } from '../protocol/monitor.ts';
export { defaultFairness, strong, weak } from '../protocol/fairness.ts';
export { propertiesFor } from '../protocol/property.ts';
export { withTag } from '../protocol/view.ts';
export { defineProtocol } from '../protocol/protocol.ts';
export { withAnswer, withCall } from '../protocol/history.ts';
export { historyIn, linearizable, linearization } from '../protocol/linearizable.ts';
export { observer } from '../protocol/observer.ts';
export { pairwise } from '../protocol/pairwise.ts';
export { alterChart } from '../protocol/chart-change.ts';
export { broadcast, reply, send, withEvent, sharedEffect } from '../protocol/send.ts';
export { lesson, reaches, violates } from '../traces/lessons/lesson.ts';
export { asServer } from '../protocol/server.ts';
export { runsLate, openConnection } from '../protocol/late-requests.ts';
export { tiesField, tiesIn, withTies } from '../protocol/ties.ts';
export { requireShape, shape } from '../protocol/shape.ts';
export { assignmentOf, eventsEmittedBy } from '../engine/xstate.ts';

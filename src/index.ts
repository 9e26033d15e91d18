/**
 * Declare a protocol, check it, and show the results.
 *
 * Most protocols need only these twenty names:
 *
 * - Declare a protocol: `defineProtocol`, `role`, `processIds`, `integer`, `boolean`, `choice`
 * - Write its charts: `send`, `reply`, `broadcast`, `Sent`, `Received`
 * - Write its properties: `propertiesFor`, `weak`, `monitor`
 * - Check it: `check`, `walk`
 * - Test it, with `faultline/testing`: `expectHolds`, `expectCaught`, `expectNoViolation`,
 *   `expectConforms`
 *
 * @module faultline
 */

export * from './api/api.ts';

// The classes get their network, disk and timers from this one module. In production, it would have
// the real ones.
export { adapt, type Host } from 'faultline/testing';

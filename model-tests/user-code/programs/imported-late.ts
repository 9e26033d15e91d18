/**
 * Only a program imports this module, so the test runner has to load it in the middle of a step.
 */
export const isLoaded = true;

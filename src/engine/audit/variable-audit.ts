import type { StateSlots } from '../system/state-slots.ts';
import type { SearchResult } from '../verdict/verdict.ts';
import type { Model } from '../../protocol/model.ts';

/**
 * Watches the variables outside the charts during a search. In production, each process has its own
 * variables. In a check, all processes share them, and they aren't part of any state. Reading them
 * needs Node: see `testing/closures/shared-variables.ts`.
 */
export interface VariableAudit {
  /** Records the values of the variables before a model is searched. */
  begin(model: Model): VariableWatch;
}

/** Watches the variables outside the charts during one search. */
export interface VariableWatch {
  /**
   * Compares the variables with those before the search.
   *
   * @returns A promise only if the audit can load the modules again.
   * @throws FaultlineError `FL214` if a step does something else in a fresh copy of the modules.
   */
  end(searched: WatchedSearch): VariableFindings | Promise<VariableFindings>;
  /**
   * Restores the settings that the watch has changed. Call it after `end`, and also if the search
   * throws.
   */
  close(): void;
}

/** What a search or a walk has visited. A `SearchResult` has these fields. */
export interface WatchedSearch
  extends Pick<SearchResult, 'model' | 'distinctStates'>, Partial<Pick<SearchResult, 'ending'>> {
  /**
   * Whether the states come from random runs. If a variable has changed, the audit repeats the
   * steps of these runs. Otherwise it runs the search again.
   */
  readonly isRandom?: boolean;
  /** The tables of the random runs. */
  readonly stateSlots?: StateSlots | undefined;
}

/** What a {@link VariableWatch} has found. */
export interface VariableFindings {
  /** The writes that the verdict assumes to have no effect, worded for `CheckResult.assumed`. */
  readonly assumed: readonly string[];
  /** The variables whose changes would go unnoticed without a fresh copy of the modules. */
  readonly unseen: readonly string[];
  /**
   * The files of the protocol that read a clock or a source of random values while they are loaded.
   */
  readonly unsteadyFiles: readonly string[];
}

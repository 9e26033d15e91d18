import type { CheckOptions } from '#faultline';

/** A trace that is known to exist, and its length. */
export interface KnownLength {
  /** The name of the spec's folder. */
  readonly spec: string;
  /** The mutation, or undefined for the spec as it is. */
  readonly mutation?: string;
  /** The violated property, or the witnessed one if it is a `reachable`. */
  readonly property: string;
  /** The smallest configuration that shows it, in addition to the parameters of the mutation. */
  readonly choices?: Pick<CheckOptions, 'parameters' | 'network' | 'faults' | 'time'>;
  /** The length of a shortest trace in the spec. */
  readonly steps: number;
  /** Its length in another model of the same protocol, written without charts. */
  readonly elsewhere: number;
  /**
   * The reasons for the difference, each with the number of steps that it adds or saves in the
   * spec.
   */
  readonly why?: Readonly<Record<string, number>>;
  /** Takes more than half a second. */
  readonly isSlow?: true;
}

/** A violation that must not be found. A checker that reports it is wrong. */
export interface KnownAbsence extends Pick<
  KnownLength,
  'spec' | 'mutation' | 'choices' | 'isSlow'
> {
  /** The reason why there is no violation. */
  readonly because: string;
  /** The properties that hold. */
  readonly hold: readonly string[];
  /** The protocol never ends, so the properties hold only within the bounds of the spec. */
  readonly isBounded?: true;
}

import { FaultlineError, requireKeys, requireKind } from '../base/errors.ts';
import {
  budgetOf,
  faultKinds,
  faultKindsOn,
  faultsKeys,
  limitOf,
  networkKeyOf,
  type AllowedFaults,
  type FaultKind,
  type Faults,
  type Network,
  type Time,
} from './faults.ts';

/** Changes to the declared faults. */
export type FaultChoices = {
  readonly [Fault in keyof Omit<Faults, 'total'>]?: Partial<NonNullable<Faults[Fault]>>;
} & {
  /** The maximum number of faults of all kinds. */
  readonly total?: number | undefined;
};

/**
 * The defaults for a fault that an option changes but the protocol doesn't declare. With these
 * defaults alone, the fault never occurs.
 */
const absentFaults = {
  crash: { max: 0 },
  pause: { max: 0 },
  partition: { max: 0 },
  drift: { ticks: 0 },
} as const satisfies Required<Omit<Faults, 'total'>>;

/** The declared faults with the chosen changes. */
export function chosenFaults(declared: Faults, chosen: FaultChoices): Faults {
  requireKeys('The record of faults', { ...declared, ...chosen }, faultsKeys);
  const names = Object.keys(absentFaults) as (keyof typeof absentFaults)[];
  const implied = impliedBy(chosen, declared);
  const faults = names
    .filter((name) => (declared[name] ?? chosen[name]) !== undefined)
    .map((name) => {
      const fault = declared[name] ?? absentFaults[name];
      requireKind(`faults.${name}`, fault, `${name}: { ${name === 'drift' ? 'ticks' : 'max'}: 1 }`);
      return [name, { ...fault, ...implied[name], ...chosen[name] }] as const;
    });
  const total = chosen.total ?? declared.total;
  return { ...Object.fromEntries(faults), ...(total !== undefined && { total }) };
}

/**
 * The further changes that the chosen faults imply. For example, choosing `amnesia` turns on
 * `restart`.
 */
function impliedBy({ crash = {}, partition = {} }: FaultChoices, declared: Faults): FaultChoices {
  return {
    crash: {
      ...(Boolean(crash.amnesia) && { restart: true }),
      ...(crash.restart === false && Boolean(declared.crash?.amnesia) && { amnesia: 0 }),
    },
    partition: {
      ...(partition.mustHeal === true && declared.partition?.heal === false && { heal: true }),
      ...(partition.heal === false && declared.partition?.mustHeal && { mustHeal: false }),
    },
  };
}

/**
 * The faults of a model, except those that add no behavior, such as reordering in an unordered
 * network.
 */
export interface NeededFaults extends AllowedFaults {
  /** A sentence about each fault that was left out. */
  readonly included: readonly string[];
}

/** The faults of a model, and its timing. */
export interface TimedFaults extends AllowedFaults {
  readonly time: Time;
}

/**
 * The faults, timing and connections of a model, which decide whether a fault adds any behavior.
 */
interface Setting extends TimedFaults {
  /**
   * Whether some connections keep their order and deliver each message once, whatever the network
   * does.
   */
  readonly hasConnections: boolean;
  /**
   * Whether the user chose drift with an option. Drift that the protocol itself declares without
   * timed timeouts is probably a mistake, so it stays in the model for validation to report.
   */
  readonly isDriftChosen: boolean;
}

/**
 * Leaves out the faults that add no behavior, such as reordering in an unordered network.
 *
 * @throws FaultlineError `FL104` if drift is chosen for accurate timeouts.
 */
export function withoutIncluded(setting: Setting): NeededFaults {
  const { time, hasConnections, isDriftChosen } = setting;
  const network: { -readonly [Key in keyof Network]: Network[Key] } = { ...setting.network };
  const faults: { -readonly [Key in keyof Faults]: Faults[Key] } = { ...setting.faults };
  const includes = (kind: FaultKind) => isInherent(setting, kind) && !hasConnections;
  const included = new Set<keyof typeof includedTexts>();
  for (const kind of faultKindsOn('message').filter(includes)) {
    requireKeys(faultKinds[kind].path, budgetOf(setting, kind) ?? {}, faultKinds[kind].keys);
    if (budgetOf(setting, kind) !== undefined) included.add(kind);
    delete network[networkKeyOf(kind)];
  }
  if (includes('drop') && faults.partition?.messages === 'dropped') {
    included.add('drop');
    faults.partition = { ...faults.partition, messages: 'held' };
  }
  if (faults.crash?.diskless !== undefined) {
    const { diskless, ...crash } = faults.crash;
    const isIncluded = diskless && Boolean(crash.amnesia);
    if (isIncluded) included.add('amnesia');
    faults.crash = isIncluded ? { ...crash, amnesia: 0 } : crash;
  }
  const drifts = limitOf(budgetOf(setting, 'drift')) > 0;
  if (drifts && isDriftChosen && time.timeouts === 'accurate') {
    throw new FaultlineError(
      'FL104',
      'Clocks cannot drift here: "accurate" timeouts are never wrong, and use no clock.',
      'add --timeouts nondeterministic (in code, time: { timeouts: "nondeterministic" }). That includes every drift.',
    );
  }
  if (drifts && isDriftChosen && isInherent(setting, 'drift')) {
    included.add('drift');
    delete faults.drift;
  }
  return { network, faults, included: [...included].map((kind) => includedTexts[kind]) };
}

/**
 * Whether the network or the timing already behaves as if this fault could occur at any time. For
 * example, an unordered network includes reordering.
 */
export function isInherent(
  { network: { order, delivery }, time }: TimedFaults,
  kind: FaultKind,
): boolean {
  const inherent: Partial<Record<FaultKind, boolean>> = {
    // A message that is kept but never delivered looks lost, except to an accurate timer, which can
    // tell a lost message from a late one.
    drop: delivery === 'keeps' && time.timeouts !== 'accurate',
    duplicate: delivery === 'keeps',
    reorder: order === 'unordered' || order === 'set',
    drift: time.timeouts === 'nondeterministic',
  };
  return inherent[kind] ?? false;
}

const includedTexts = {
  drop: 'The network already includes loss. Liveness assumes that messages are resent.',
  duplicate: 'The network already includes duplication: a message can arrive many times.',
  reorder: 'The network already includes reordering: messages arrive in any order.',
  amnesia: 'A restart already includes amnesia: the processes that crash have no disk.',
  drift: 'The model already includes clock drift: timers can fire at any moment.',
};

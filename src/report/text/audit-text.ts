import type { AuditDoubt, AuditExtent } from '../../engine/audit/audit.ts';
import { truncated } from '../text-layout.ts';

/**
 * The sentences that describe a likely mistake in a spec, such as a misspelled key, which the audit
 * of a check has found.
 */
export function auditText(doubt: AuditDoubt): string {
  switch (doubt.kind) {
    case 'impossible name':
      return doubt.text;
    case 'absent name':
      return absentText(doubt);
    case 'constant data':
      return constantText(doubt);
    case 'equal objects':
      return `The property ${doubt.property} compares two equal objects of one context by identity. In a property they are one object, unlike in a guard. To tell them apart, give each an id, and compare the ids.`;
    case 'unoffered stimuli':
      return unofferedText(doubt);
    case 'absent reply field':
      return replyText(doubt);
  }
}

type Doubt<Kind extends AuditDoubt['kind']> = Extract<AuditDoubt, { readonly kind: Kind }>;

/**
 * Returns `always` if the audit covered all steps. Otherwise returns `past` with the extent that
 * was covered, such as "within the bound".
 */
function tense(extent: AuditExtent, always: string, past: string): string {
  if (extent === 'all') return always;
  if (extent === 'bound') return `${past} within the bound`;
  return extent === 'runs' ? `${past} in these runs` : `${past} before the search stopped`;
}

function absentText({ property, absent, extent }: Doubt<'absent name'>): string {
  const { kind, name, of, nearest, observation, argument, isMessage } = absent;
  const asks = `The property ${property} asks for`;
  const monitor = `The monitor ${of.join()}`;
  const hint = nearestText(nearest);
  const has = tense(extent, 'has', 'had');
  switch (kind) {
    case 'key':
      if (isMessage === true)
        return `${asks} the field "${name}", which no such message ${has}.${hint}`;
      return `${asks} the key "${name}", which no context of ${of.join(' or ')} ${tense(extent, 'ever has', 'had')}.${hint}`;
    case 'message':
      return `${asks} the message type "${name}", which ${tense(extent, 'is never sent', 'was never sent')}.${hint}`;
    case 'observation':
      return isMessage === true
        ? `${monitor} waits for "${name}", which is a message. A monitor receives only events that are emitted without "to".`
        : `${monitor} waits for "${name}", which no process ${tense(extent, 'ever emits', 'emitted')}.${hint}`;
    case 'answer':
      return `${monitor} ${tense(extent, 'never records an answer', 'recorded no answer')}, and every history without answers is linearizable.`;
    case 'field': {
      if (argument !== undefined)
        return `${monitor} reads the field "${name}" in "invoke", which no ${argument} ${has}.${hint}`;
      const owner =
        observation === undefined ? 'its context never' : `no observation "${observation}"`;
      return `${monitor} reads the field "${name}", which ${owner} ${has}.${hint}`;
    }
    case 'tag':
      return `${monitor} has the tag "${name}", which no property reads.${hint}`;
  }
}

function nearestText(nearest: string | null): string {
  return nearest === null ? '' : ` The nearest name is "${nearest}".`;
}

function replyText(doubt: Doubt<'absent reply field'>): string {
  const { roles, server, reply, name, nearest, isOptional, extent } = doubt;
  const named = roles.map((role) => `"${role}"`).join(', ');
  const reads = roles.length === 1 ? `The role ${named} reads` : `The roles ${named} read`;
  const hint = isOptional
    ? ' Only some replies have it, if the request or an option of the server asks for it.'
    : nearestText(nearest);
  return `${reads} the field "${name}", which no reply "${reply}" of ${server} ${tense(extent, 'has', 'had')}.${hint}`;
}

function unofferedText({ role, hasOffered, missing, extent }: Doubt<'unoffered stimuli'>): string {
  const subject = `The function "stimuli" of role "${role}"`;
  const keys = missing.map(({ of, name, nearest }) => {
    const hint = nearest === null ? '' : ` (did you mean "${nearest}"?)`;
    return of === 'context'
      ? `the key "${name}", which the context never ${tense(extent, 'has', 'had')}${hint}`
      : `"${name}" from its argument, which has only id, index, context, matches and hasTag`;
  });
  const reads = `reads ${keys.join(', and ')}`;
  if (hasOffered) return `${subject} ${reads}, so it may offer too few events.`;
  const problem = `${subject} never offered an event${extent === 'bound' ? ' within the bound' : ''}`;
  if (keys.length > 0) return `${problem}. It ${reads}.`;
  // Every key that the function reads exists. If longer runs were left out, they are the likeliest
  // cause: the function may wait for something that takes many steps or a long time.
  return extent === 'all'
    ? `${problem}. Look for a misspelled key or a condition that is never true.`
    : `${problem}. If it only does so after a long wait or many steps, shorten them in the model.`;
}

/** How many constant values are named, and how long each may be. */
const constantsMax = 4;
const constantWidth = 40;

function constantText({ property, constants, extent = 'all' }: Doubt<'constant data'>): string {
  const owners = new Map<string, string[]>();
  for (const { of, key, value } of constants) {
    const shown = truncated(JSON.stringify(value) ?? 'undefined', constantWidth, '...');
    const text = `${key ?? 'the context'} is ${shown}`;
    owners.set(text, [...(owners.get(text) ?? []), of]);
  }
  const named = [...owners]
    .slice(0, constantsMax)
    .map(([text, of]) => `${text} in ${of.join(', ')}`);
  const rest = owners.size > constantsMax ? `; and ${owners.size - constantsMax} more` : '';
  return `The property ${property} reads the same data in ${tense(extent, 'every state', 'every state')}: ${named.join('; ')}${rest}.`;
}

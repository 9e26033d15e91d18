import type { Envelope } from '../../protocol/role.ts';
import { storyNow } from '../commands/lesson.ts';
import {
  actionsOn,
  sentStepsAt,
  whyNotDeliverable,
  type EnvelopeInFlight,
  type MessageGroup,
} from '../session/messages.ts';
import { lessonPlace, type OpenProtocol } from '../state/lab.ts';
import { isGuided, isListOpen } from '../state/layout.ts';
import { MessageRow } from './message-row.tsx';
import { Pane } from './pane.tsx';
import { SetsPicture } from './sets-picture.tsx';
import { OperablePicture, OperableStage, ToldStage } from './stage.tsx';
import { enabledHere, selectedNode } from '../../traces/simulation/run.ts';

/** The messages in flight and their actions. */
export function NetworkPane({ shown }: { readonly shown: OpenProtocol }) {
  const { session } = shown;
  if (storyNow.value !== undefined) {
    return (
      <Pane id="network" title="Messages in flight" keyName="N">
        <ToldStage shown={shown} />
      </Pane>
    );
  }
  const place = lessonPlace.value;
  const stage = place?.lesson.stages[place.stage];
  if (place !== undefined && stage?.kind === 'sets') {
    return (
      <Pane id="network" title="Members">
        <SetsPicture place={place} stage={stage} />
      </Pane>
    );
  }
  const { depth } = selectedNode(session);
  const { messages, partition } = selectedNode(session).state;
  const groups = groupsOf(shown);
  return (
    <Pane id="network" title="Messages in flight" keyName="N">
      <OperableStage shown={shown} flying={flyingIn(shown, groups)} />
      {partition !== undefined && (
        <p class={isGuided.value ? 'unseen' : 'partition'}>
          ╫ The network is partitioned: {partition}
        </p>
      )}
      {messages.length === 0 && (
        <p class={isGuided.value ? 'unseen' : 'quiet'}>No message is in flight.</p>
      )}
      {messages.length > 0 && (
        <details
          class="message-list"
          open={isListOpen.value}
          onToggle={({ currentTarget }) => (isListOpen.value = currentTarget.open)}
        >
          <summary>As a list</summary>
          <ul class="messages">
            {groups.map((group) => (
              <MessageRow
                key={group.key}
                {...{ group, depth }}
                others={messages.filter(
                  (one) => one.type === group.message.type && !isSame(one, group.message),
                )}
              />
            ))}
          </ul>
        </details>
      )}
    </Pane>
  );
}

/** The picture for an audience that chooses what happens. */
export function ActingStage({ shown }: { readonly shown: OpenProtocol }) {
  return <OperablePicture shown={shown} flying={flyingIn(shown, groupsOf(shown))} />;
}

/** Groups equal messages, in the order of their first copies. */
function groupsOf(shown: OpenProtocol): readonly MessageGroup[] {
  const { model, session } = shown;
  const node = selectedNode(session);
  const record = node.state;
  const { messages, due } = record;
  if (messages.length === 0) return [];
  const enabled = enabledHere(shown);
  const sentStepsOf = sentStepsAt(node);
  const groups = new Map<string, MessageGroup>();
  for (const [index, message] of messages.entries()) {
    const ticks = due?.[index];
    const key = JSON.stringify([message, ticks]);
    const known = groups.get(key);
    const actions = known?.actions ?? actionsOn(message, enabled);
    const arrives = actions.some(({ step }) => step.action.kind === 'deliver');
    groups.set(key, {
      key,
      message,
      ticks,
      actions,
      places: [...(known?.places ?? []), index],
      sentIn: known?.sentIn ?? sentStepsOf(message),
      blocked: arrives ? undefined : whyNotDeliverable(model, record, message),
    });
  }
  return [...groups.values()];
}

/** All messages, in the order of the state. */
function flyingIn(
  { session }: OpenProtocol,
  groups: readonly MessageGroup[],
): readonly EnvelopeInFlight[] {
  const { depth } = selectedNode(session);
  const flying: EnvelopeInFlight[] = [];
  for (const { places, sentIn, ...group } of groups) {
    for (const [copy, place] of places.entries()) {
      flying[place] = { ...group, age: depth - (sentIn[copy] ?? sentIn[0] ?? depth) };
    }
  }
  return flying;
}

function isSame(one: Envelope, other: Envelope): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

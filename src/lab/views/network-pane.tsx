import { storyNow } from '../commands/lesson.ts';
import {
  actionsOn,
  sentStepsAt,
  whyNotDeliverable,
  type EnvelopeInFlight,
} from '../session/messages.ts';
import { lessonPlace, type OpenProtocol } from '../state/lab.ts';
import { isGuided } from '../state/layout.ts';
import { OnDemand } from './deferred-render.tsx';
import { MessageCard } from './message-row.tsx';
import { Pane } from './pane.tsx';
import { SetsPicture } from './sets-picture.tsx';
import { PaneStage, StageView } from './stage.tsx';
import { enabledHere, selectedNode } from '../../traces/simulation/run.ts';

/** The messages in flight and their actions. */
export function NetworkPane({ shown }: { readonly shown: OpenProtocol }) {
  const { session } = shown;
  if (storyNow.value !== undefined) {
    return (
      <Pane id="network" title="Messages in flight" keyName="N">
        <PaneStage shown={shown} />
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
  const { partition } = selectedNode(session).state;
  const flying = flyingIn(shown);
  return (
    <Pane id="network" title="Messages in flight" keyName="N">
      <PaneStage shown={shown} flying={flying} />
      {partition !== undefined && (
        <p class={isGuided.value ? 'unseen' : 'quiet'}>The network is partitioned: {partition}</p>
      )}
      {flying.length === 0 && (
        <p class={isGuided.value ? 'unseen' : 'quiet'}>No message is in flight.</p>
      )}
      {flying.length > 0 && (
        <OnDemand class="message-list" summary="As a list">
          {() => (
            <ul class="messages">
              {flying.map((one, index) => (
                <li key={index}>
                  <MessageCard shown={shown} flying={one} />
                </li>
              ))}
            </ul>
          )}
        </OnDemand>
      )}
    </Pane>
  );
}

/** The interactive picture of the presenter view, in which an audience chooses what happens. */
export function ActingStage({ shown }: { readonly shown: OpenProtocol }) {
  return <StageView shown={shown} flying={flyingIn(shown)} />;
}

/** All messages, in the order of the state. */
function flyingIn(shown: OpenProtocol): readonly EnvelopeInFlight[] {
  const node = selectedNode(shown.session);
  const { messages, due } = node.state;
  const sentStepsOf = sentStepsAt(node);
  const texts = messages.map((message) => JSON.stringify(message));
  return messages.map((message, index) => {
    const actions = actionsOn(message, enabledHere(shown));
    const arrives = actions.some(({ step }) => step.action.kind === 'deliver');
    const copy = texts.slice(0, index).filter((text) => text === texts[index]).length;
    const sentIn = sentStepsOf(message)[copy] ?? node.depth;
    const blocked = arrives ? undefined : whyNotDeliverable(shown.model, node.state, message);
    return { message, sentIn, age: node.depth - sentIn, ticks: due?.[index], actions, blocked };
  });
}

import { wrapped, type Point } from '../../report/geometry.ts';
import type { InFlightPicture } from '../../report/network/network-picture.ts';
import { centerOf } from '../../report/network/network-step.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { countdowns } from '../commands/pass-time.ts';
import { beat } from '../commands/player.ts';

interface LayerProps {
  readonly picture: InFlightPicture;
}

/** While time passes, the timer of each process that fires next, as a ring that runs down. */
export function TimerRings({ picture: { width, height, processes } }: LayerProps) {
  const timers = countdowns.value?.timers;
  if (timers === undefined) return null;
  return (
    <svg class="layer" aria-hidden="true" viewBox={`0 0 ${width} ${height}`}>
      {processes.map(({ id, timers: [clock] }) => {
        const left = timers.get(id);
        if (clock === undefined || left === undefined) return null;
        return (
          <g key={id} class="ring" transform={`translate(${clock.x} ${clock.y}) rotate(-90)`}>
            <circle r={12} />
            <circle r={9} class="left" pathLength={1} style={{ '--over': 1 - left }} />
          </g>
        );
      })}
    </svg>
  );
}

/** While time passes, the messages that change no state, as dots. They are no steps, but they restart timers. */
export function Heartbeats({ picture: { width, height, processes } }: LayerProps) {
  const repeats = countdowns.value?.repeats ?? [];
  if (repeats.length === 0) return null;
  return (
    <svg class="layer" aria-hidden="true" viewBox={`0 0 ${width} ${height}`}>
      {repeats.map(({ left, ...message }) => {
        const [from, to] = [message.from, message.to].map((id) => {
          const box = processes.find((process) => process.id === id);
          return box && centerOf(box);
        });
        if (from === undefined || to === undefined) return null;
        const [x, y] = [to.x + (from.x - to.x) * left, to.y + (from.y - to.y) * left];
        const style = { transform: `translate(${x}px, ${y}px)` };
        return <circle key={JSON.stringify(message)} class="heartbeat" r={6} style={style} />;
      })}
    </svg>
  );
}

const [face, lineHeight] = [{ size: 11, bold: true }, 15];

/** Where a request starts, if the client sends it. */
export function requestStart(picture: InFlightPicture, { taken }: Step): Point | undefined {
  const [place, action] = [picture.client, taken?.action];
  if (place === undefined || action?.kind !== 'stimulus') return undefined;
  const receiver = picture.processes.find(({ id }) => id === action.process);
  return receiver?.look.client?.requests.includes(action.event.type) === true
    ? centerOf(place)
    : undefined;
}

/** The client, with the last reply that it has got. The reply travels to it when its step is played. */
export function Client({ picture, node }: LayerProps & { readonly node: Step }) {
  const place = picture.client;
  if (place === undefined) return null;
  const reply = lastReply(beat.value === 'cause' ? (node.before ?? node) : node);
  const sender = picture.processes.find(({ id }) => id === reply?.from);
  const lines = wrapped(reply?.text ?? '', place.width - 16, face).slice(0, 2);
  const { x, y } = centerOf(place);
  const way = sender && {
    '--x': `${centerOf(sender).x - x}px`,
    '--y': `${centerOf(sender).y - y}px`,
  };
  return (
    <svg
      class="layer client"
      role="img"
      aria-label={reply === undefined ? 'A client' : `A client, who is told: ${reply.text}`}
      viewBox={`0 0 ${picture.width} ${picture.height}`}
    >
      <g transform={`translate(${x} ${place.y})`} font-size={face.size}>
        <circle cy={9} r={8} />
        <path d="M-15 35a15 15 0 0 1 30 0z" />
        <text y={49}>client</text>
        {reply !== undefined && (
          <g key={reply.step.id} class="reply" style={way}>
            <rect
              x={-place.width / 2}
              y={54}
              width={place.width}
              height={lines.length * lineHeight + 6}
              rx={6}
            />
            {lines.map((line, index) => (
              <text key={index} y={53 + (index + 1) * lineHeight}>
                {line}
              </text>
            ))}
          </g>
        )}
      </g>
    </svg>
  );
}

/** The last step up to this one in which a process has replied to the client. */
function lastReply(last: Step) {
  for (let step: Step = last; step.before !== undefined; step = step.before) {
    const action = step.taken?.action;
    if (action === undefined || !('process' in action)) continue;
    const from = action.process;
    const [text, before] = [step, step.before].map(
      ({ looks }) => looks.processes[from]?.client?.reply,
    );
    if (text !== undefined && text !== before) return { step, from, text };
  }
  return undefined;
}

import type { Scene, SceneCell } from '../../protocol/looks.ts';
import { offendingIn } from '../session/violations.ts';
import { lessonPlace, offendersAt, type OpenModel, type OpenProtocol } from '../state/lab.ts';
import { problemOf } from '../state/page.ts';
import { Pane } from './pane.tsx';
import { selectedNode } from '../../traces/simulation/run.ts';
import type { Step } from '../../traces/simulation/step.ts';

/** The table with which a protocol sums up its state, if it has one. */
export function ScenePane({ shown }: { readonly shown: OpenProtocol }) {
  const { model, session } = shown;
  if (model.protocol.scene === undefined) return null;
  const node = selectedNode(session);
  const scene = sceneAt(shown, node);
  if (typeof scene === 'string') {
    return (
      <Pane id="scene" title="Scene">
        <pre class="problem">{scene}</pre>
      </Pane>
    );
  }
  const before = sceneAt(shown, node.before ?? node);
  const { title, words, columns, rows } = scene;
  const offending = offendingIn(offendersAt(node));
  const wasAt = (row: number, column: number) =>
    typeof before === 'string' ? undefined : before.rows[row]?.cells[column];
  return (
    <Pane id="scene" title={title}>
      <div class="scroll" tabIndex={0} role="group" aria-label={title}>
        <table class="scene">
          <thead>
            <tr>
              <td />
              {columns.map((name) => (
                <th key={name} scope="col">
                  {name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map(({ name, cells }, row) => (
              <tr key={name}>
                <th scope="row" class={offending.has(name) ? 'offends' : ''}>
                  {name}
                </th>
                {cells.map((cell, column) => (
                  <Cell key={columns[column]} cell={cell} was={wasAt(row, column)} words={words} />
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p class="quiet">
        <span class="cell settled">✓</span> {words.settled}
        <br />
        <span class="cell open">…</span> {words.open}
      </p>
    </Pane>
  );
}

interface CellProps extends Pick<Scene, 'words'> {
  readonly cell: SceneCell;
  readonly was: SceneCell | undefined;
}

function Cell({ cell: { text, is }, was, words }: CellProps) {
  const isChanged = was?.text !== text || was.is !== is;
  return (
    <td class={isChanged ? 'changed' : ''}>
      {is === undefined ? (
        text
      ) : (
        <span class={`cell ${is}`} title={words[is]}>
          {text} <span aria-hidden="true">{is === 'settled' ? '✓' : '…'}</span>
          <span class="unseen">{words[is]}</span>
        </span>
      )}
    </td>
  );
}

/** The overview at a node, or the error message. */
function sceneAt({ model }: OpenProtocol, node: Step): Scene | string {
  try {
    return model.protocol.scene?.(node.view) ?? 'There is none.';
  } catch (error) {
    return problemOf(error);
  }
}

/** The purpose of the protocol. */
export function AboutPane({ shown: { model } }: { readonly shown: OpenModel }) {
  const { about, source } = model.protocol;
  if (about === undefined || lessonPlace.value !== undefined) return null;
  return (
    <Pane id="about" title="About">
      <p>{about}</p>
      <p class="quiet">{source}</p>
    </Pane>
  );
}

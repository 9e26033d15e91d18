import type { Settings } from '../../traces/files/link.ts';
import { selectedNode, type Run } from '../../traces/simulation/run.ts';
import type { Model } from '../../protocol/model.ts';

/** A model with the run that the reader plays. */
export interface Play {
  readonly settings: Settings;
  readonly model: Model;
  readonly session: Run;
}

/** A run with the settings of its model. */
export function playOf(settings: Settings, session: Run): Play {
  return { settings, model: selectedNode(session).model, session };
}

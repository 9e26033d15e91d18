import type { ServerResponse } from 'node:http';
import type { Model } from '../../protocol/model.ts';
import { traceToJson } from '../../traces/files/trace-file.ts';
import type { TraceStep } from '../../engine/verdict/trace.ts';
import { fullLabelOf } from '../../engine/system/action.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';
import type { FoundSpec } from '../load/specs.ts';
import { loadLab } from './archive.ts';
import { serveLab } from './serve.ts';
import { labSite } from './site.ts';

/** The maximum number of steps to send to the page. More would make it slow. */
const stepsMax = 10_000;
/** How often the page receives new steps, in milliseconds. */
const pauseMs = 200;

/** A lab that follows a run. */
export interface LabRun {
  readonly address: string;
  /** Adds steps to the page. */
  add(steps: readonly TraceStep[]): void;
  /** Tells the page that the run has ended. The page keeps showing its steps. */
  end(): void;
  close(): void;
}

/**
 * Serves the lab to this machine, with a page that takes the steps of a run while it goes on.
 *
 * The page receives server-sent events: `trace` with a trace file without steps, then `steps` with
 * their labels, and finally `end`. A page that is opened later receives all of them.
 *
 * @param start - The initial state of the run.
 * @throws FaultlineError `FL606` if there is no free port.
 */
export async function serveRun(
  found: FoundSpec,
  model: Model,
  start: StateRecord,
): Promise<LabRun> {
  const { files, place } = await labSite(found);
  const trace = traceToJson({ model, initial: 0, start, steps: [] }, { spec: found.spec });
  const pages = new Map<ServerResponse, number>();
  const labels: string[] = [];
  let isOver = false;
  const update = (page: ServerResponse) => {
    const sent = pages.get(page) ?? 0;
    if (sent < labels.length) page.write(serverSentEvent('steps', labels.slice(sent)));
    pages.set(page, labels.length);
    if (isOver) page.write(serverSentEvent('end', labels.length < stepsMax));
  };
  const follow = (page: ServerResponse) => {
    page.write(serverSentEvent('trace', trace));
    pages.set(page, 0);
    page.on('close', () => pages.delete(page));
    update(page);
  };
  const { server, address } = await serveLab(loadLab, files, 0, {
    streams: new Map([['run', follow]]),
  });
  const timer = setInterval(() => {
    if (!isOver) for (const page of pages.keys()) update(page);
  }, pauseMs);
  return {
    address: `${address}?run${place}`,
    add: (steps) => {
      const free = stepsMax - labels.length;
      if (free > 0) labels.push(...steps.slice(0, free).map(({ action }) => fullLabelOf(action)));
    },
    end: () => {
      isOver = true;
      for (const page of pages.keys()) update(page);
    },
    close: () => {
      clearInterval(timer);
      server.close();
      server.closeAllConnections();
    },
  };
}

/** A server-sent event. */
export function serverSentEvent(name: string, data: unknown): string {
  return `event: ${name}\ndata: ${JSON.stringify(data)}\n\n`;
}

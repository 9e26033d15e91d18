import { traceFormats } from '../../report/pictures/trace-formats.ts';
import { linkLengthMax } from '../../traces/files/link.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { open, type OpenProtocol } from '../state/lab.ts';
import { announcement, notices } from '../state/page.ts';
import { writePendingLink } from './open.ts';
import { traceOf } from '../../traces/simulation/run.ts';

/** The current branch as a trace. */
export function currentTrace({ session }: OpenProtocol): Trace {
  return traceOf(session);
}

/**
 * The formats in which a branch can be saved: all trace formats, and PNG, which only a browser can
 * draw.
 */
export const exportFormats = {
  ...traceFormats,
  png: { title: 'Picture (PNG)', extension: 'png' },
};

/** A format in which a branch can be saved. */
export type ExportFormat = keyof typeof exportFormats;

/** The current branch as the content of a file. */
export async function exportBranch(shown: OpenProtocol, format: ExportFormat): Promise<Blob> {
  const trace = currentTrace(shown);
  if (format === 'png') return pngOf(await traceFormats.svg.write(trace, aboutOf(shown)));
  const text = await traceFormats[format].write(trace, aboutOf(shown));
  return new Blob(typeof text === 'string' ? [text] : [...text]);
}

/** Labels the trace as a counterexample if its last state violates a property. */
function aboutOf({ model, session, entry }: OpenProtocol) {
  const end = session.nodes[session.tip];
  const [name] = end === undefined ? [] : end.violated;
  const property = name === undefined ? undefined : model.protocol.properties[name];
  return {
    spec: entry.name,
    ...(name !== undefined &&
      property !== undefined && {
        property: { name, kind: property.kind, says: property.says, verdict: 'violated' as const },
      }),
  };
}

/**
 * Renders a picture as PNG, with two pixels per unit.
 *
 * @param svg - An SVG document without external resources.
 */
export async function pngOf(svg: string): Promise<Blob> {
  const image = new Image();
  const url = URL.createObjectURL(new Blob([svg], { type: 'image/svg+xml' }));
  try {
    image.src = url;
    await image.decode();
    const canvas = document.createElement('canvas');
    canvas.width = image.width * 2;
    canvas.height = image.height * 2;
    canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height);
    return await new Promise((resolve, reject) => {
      canvas.toBlob((blob) => {
        if (blob === null) reject(new Error('This picture is too large for PNG. Save it as SVG.'));
        else resolve(blob);
      });
    });
  } finally {
    URL.revokeObjectURL(url);
  }
}

/** Offers a file as a download. */
export function downloadFile(name: string, content: string | Blob): void {
  const url = URL.createObjectURL(new Blob([content]));
  const anchor = document.createElement('a');
  anchor.href = url;
  anchor.download = name;
  anchor.click();
  URL.revokeObjectURL(url);
}

/**
 * Copies the link to the current state. Mail and chat programs cut long links, so those are saved
 * as a trace file instead.
 */
export async function copyLink(): Promise<void> {
  writePendingLink();
  const shown = open.value;
  if (shown !== undefined && location.hash.length > linkLengthMax) {
    downloadFile(`${shown.entry.name}.json`, await exportBranch(shown, 'json'));
    notices.value = [
      `The link would have ${location.hash.length} characters. Mail and chat programs may cut links of more than ${linkLengthMax}, so the trace was saved as a file. Drop it on this page to open it.`,
    ];
    return;
  }
  await copyText(location.href, 'The link was copied.', 'the link is in the address bar');
}

/**
 * Copies a text to the clipboard.
 *
 * @param done - The message after copying.
 * @param otherwise - The alternative to suggest if the browser refuses.
 */
export async function copyText(
  text: string,
  done: string,
  otherwise = 'save a trace file, which has it too',
): Promise<void> {
  try {
    await navigator.clipboard.writeText(text);
    announcement.value = done;
    notices.value = [done];
  } catch {
    notices.value = [`The browser does not allow copying: ${otherwise}.`];
  }
}

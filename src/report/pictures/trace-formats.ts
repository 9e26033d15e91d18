import type { AboutTrace } from '../../traces/files/trace-file.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import type { Theme } from './svg.ts';
import type { Text, TextOptions } from '../text-layout.ts';

/** A format in which a trace can be printed and saved. */
export type TraceFormat = 'text' | 'json' | 'html' | 'svg' | 'mermaid' | 'dot' | 'itf' | 'shiviz';

/** How a trace is written; each format uses what applies to it. */
export interface TraceFormatOptions {
  /** Follows the reader's system by default. Only for formats with `hasTheme`. */
  readonly theme?: Theme | undefined;
  /** The layout of plain text: 100 columns without colors by default. */
  readonly text?: TextOptions | undefined;
}

/** What the command line and the lab need to know of a format. */
export interface TraceFormatDeclaration {
  /** The name in a menu. */
  readonly title: string;
  /** What the format is or is for, in a few words that fit in parentheses. */
  readonly description: string;
  /** The end of a file name, without the first dot. */
  readonly extension: string;
  readonly mediaType: string;
  readonly hasTheme: boolean;
  /** The longest trace that the format takes; no limit when left out. */
  readonly stepsMax?: number;
  /** Loads the code for the format, and writes the trace. The text ends with a line break. */
  readonly write: (trace: Trace, about: AboutTrace, options?: TraceFormatOptions) => Promise<Text>;
}

/**
 * Every trace format. `--format`, its help, `--save` and the lab's menu derive from this table. To
 * add a format, add it to {@link TraceFormat} and here.
 */
export const traceFormats = {
  text: {
    title: 'Text',
    description: 'a sequence chart for the terminal',
    extension: 'txt',
    mediaType: 'text/plain',
    hasTheme: false,
    write: async (trace, { property }, { text } = {}) => {
      const [{ wordTrace }, { plainPalette }, explanation] = await Promise.all([
        import('../text/trace-text.ts'),
        import('../text-layout.ts'),
        explained(trace, property),
      ]);
      const layout = text ?? { columns: 100, unicode: true, palette: plainPalette };
      return `${wordTrace(trace, { ...layout, property }, explanation)}\n`;
    },
  },
  json: {
    title: 'Trace file (JSON)',
    description: 'a trace file for `faultline replay`',
    extension: 'json',
    mediaType: 'application/json',
    hasTheme: false,
    write: async (trace, about) => {
      const [{ traceToJson }, { jsonText }] = await Promise.all([
        import('../../traces/files/trace-file.ts'),
        import('../text-layout.ts'),
      ]);
      return jsonText(traceToJson(trace, about));
    },
  },
  html: {
    title: 'Page that plays it (HTML)',
    description: 'a page that plays the trace offline',
    extension: 'html',
    mediaType: 'text/html',
    hasTheme: false,
    // The page lists every step on a line of its own, so its size grows with the trace.
    stepsMax: 300,
    write: async (trace, about) =>
      (await import('./network/network-player.ts')).traceHtml(trace, about),
  },
  svg: {
    title: 'Picture (SVG)',
    description: 'a space-time diagram, or a slide of a textbook run',
    extension: 'svg',
    mediaType: 'image/svg+xml',
    hasTheme: true,
    // The picture takes 1 KB for each step, and browsers hardly open a larger one.
    stepsMax: 20_000,
    write: async (trace, { property }, { theme = 'auto' } = {}) => {
      const [{ spacetimeSvg }, { storyboardSvg }, { hasLooks }] = await Promise.all([
        import('./spacetime/svg.ts'),
        import('./storyboard.ts'),
        import('../../traces/simulation/explain-trace.ts'),
      ]);
      return (
        storyboardSvg(trace, property, { theme }) ??
        spacetimeSvg(trace, { property, theme, isIllustration: hasLooks(trace) })
      );
    },
  },
  mermaid: {
    title: 'Mermaid',
    description: 'a sequence diagram',
    extension: 'mmd',
    mediaType: 'text/vnd.mermaid',
    hasTheme: false,
    write: async (trace, { property }) =>
      (await import('../formats/mermaid.ts')).wordMermaid(
        trace,
        property,
        await explained(trace, property),
      ),
  },
  dot: {
    title: 'DOT',
    description: 'a state graph for Graphviz',
    extension: 'dot',
    mediaType: 'text/vnd.graphviz',
    hasTheme: false,
    write: async (trace, { property }) =>
      (await import('../formats/graph-formats.ts')).traceDot(
        trace,
        property,
        await explained(trace, property),
      ),
  },
  itf: {
    title: 'ITF',
    description: 'for Apalache and Quint',
    extension: 'itf.json',
    mediaType: 'application/json',
    hasTheme: false,
    write: async (trace, about) => {
      const [{ traceItf }, { jsonLines }] = await Promise.all([
        import('../../traces/files/trace-itf.ts'),
        import('../text-layout.ts'),
      ]);
      return jsonLines(traceItf(trace, about));
    },
  },
  shiviz: {
    title: 'ShiViz log',
    description: 'a log with vector clocks',
    extension: 'shiviz.log',
    mediaType: 'text/plain',
    hasTheme: false,
    write: async (trace, { property }) =>
      (await import('../formats/shiviz.ts')).wordShiviz(
        trace,
        property,
        await explained(trace, property),
      ),
  },
} as const satisfies Readonly<Record<TraceFormat, TraceFormatDeclaration>>;

async function explained(trace: Trace, property: AboutTrace['property']) {
  return (await import('../../traces/simulation/explain-trace.ts')).explainTrace(trace, property);
}

/** The names of all formats, in the order of the help. */
export const traceFormatNames = Object.keys(traceFormats) as [TraceFormat, ...TraceFormat[]];

/** Whether a format is for another program: neither text for people nor Faultline's own JSON. */
export function isExchangeFormat(format: TraceFormat): boolean {
  return format !== 'text' && format !== 'json';
}

import type { LookValue, LooksOf, SentencesOf } from '#faultline';
import {
  serviceSentences,
  sessionSentences,
  watchLinks,
  zooKeeperLook,
} from '../../zookeeper/lab/looks.ts';
import type { roles } from '../spec.ts';

/** Each part of the configuration has the hue of its version, so a mixed copy has two hues. */
export const looks: LooksOf<typeof roles> = {
  service: ({ context }) => ({
    ...zooKeeperLook(context),
    value: context.nodes.map(({ path, data }) =>
      path.name === 'ready' ? { text: 'ready', icon: 'check' } : partLine(path.name, data),
    ),
  }),
  reader: (reader, view) => {
    const { copy, paths } = reader.context;
    return {
      value: copy.map((data, at) => partLine(paths[at]?.name ?? '', data)),
      links: watchLinks(view.process('service').context, reader.id),
      ...(reader.matches('connected') && { state: 'looking for ready' }),
      ...(reader.matches({ connected: 'watching' }) && { state: 'watching' }),
      ...(reader.matches({ connected: 'reading' }) && { state: 'reading' }),
    };
  },
};

function partLine(name: string, data: string): LookValue {
  return { text: name, note: data, color: Number(/\d+$/.exec(data)?.[0] ?? 0) };
}

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  service: serviceSentences,
  writer: {
    ...sessionSentences,
    change: ({ process }) => `${process} changes the configuration`,
  },
  reader: sessionSentences,
};

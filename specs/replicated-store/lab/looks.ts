import type { LooksOf, SentencesOf } from '#faultline';
import { raftSentences, serverLook } from '../../raft/lab/looks.ts';
import { clientOf } from '../data.ts';
import type { roles } from '../spec.ts';

/** Raft's servers, whose logs hold the calls of the clients. */
export const looks: LooksOf<typeof roles> = {
  server: (server, _, run) => {
    const { log } = server.context;
    const texts = log.map((entry) =>
      clientOf(entry) === undefined ? 'snapshot' : callText(entry.command),
    );
    return serverLook(server, run, texts);
  },
  client: ({ context: { call, number } }) => {
    if (call === null) return { shape: 'tile', state: number === 0 ? 'idle' : 'done' };
    return {
      shape: 'tile',
      state: `${call.value === undefined ? 'reading' : 'writing'} ${call.key}`,
    };
  },
};

/** `get x` or `put x`. */
function callText(command: string): string {
  const key = /"key":"([^"]*)"/.exec(command)?.[1];
  return key === undefined ? command : `${command.includes('"value":') ? 'put' : 'get'} ${key}`;
}

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  server: {
    ...raftSentences,
    'faultline.nonce': ({ process }) => `${process} starts with a new log`,
    join: ({ process, event }) => `${event.from} asks ${process} whether it has lost a log`,
    joinTimeout: ({ process }) => `${process} has waited for answers`,
    welcome: ({ process, event }) => `${event.from} welcomes ${process} as a new server`,
    status: ({ process, event }) =>
      `${event.from} tells ${process} its term and the end of its log`,
    'part*': ({ process, event }) => `${process} gets part of a snapshot from ${event.from}`,
    'requestPart*': ({ process, event }) =>
      `${event.from} asks ${process} for the next part of its snapshot`,
    'request*': ({ process, event }) => `${event.from}'s request reaches ${process}`,
  },
  client: {
    call: ({ process, event }) =>
      `${process} ${event.call.value === undefined ? 'reads' : 'writes'} ${event.call.key}`,
    'faultline.nonce': ({ process }) => `${process} starts a session`,
    reply: ({ process, event }) => `${event.from} answers ${process}`,
    patience: ({ process }) => `${process} gets no reply in time`,
  },
};

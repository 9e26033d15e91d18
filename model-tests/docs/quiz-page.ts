import { withSection } from 'faultline/docgen';
import { everyLesson } from '../support/every-lesson.ts';
import type { GeneratedPage } from './generated-page.ts';

/** The quiz, with questions of the lessons. */
export const quizPage: GeneratedPage = {
  path: 'docs/learn/quiz.md',
  render: (present) => withSection(present, 'questions', questions.map(questionText).join('\n\n')),
};

/** A title, a stage as in a link to the lab, and what the lab's picture would show at that stage. */
type Question = readonly [title: string, stage: string, scene: string];

const questions: readonly Question[] = [
  [
    'A lost message',
    'you-are-the-network.2',
    'The pinger sends a ping to ponger1, and the network loses it.',
  ],
  ['Orders', 'interleaving.2', 'Three pings are in flight, each to a different process.'],
  [
    'A timeout',
    'timeouts-guess.2',
    'The pinger has sent a ping to ponger1, and times out without a reply.',
  ],
  ['Majorities', 'quorums-intersect.4', ''],
  [
    'Two leaders',
    'two-candidates.5',
    'Of three Raft servers, server1 leads term 1. Then server2 wins term 2 with the vote of server3.',
  ],
  [
    'A frozen client',
    'a-lock-that-breaks.3',
    'A lock expires while its holder is frozen, and a second client gets it.',
  ],
  [
    'A crashed coordinator',
    'two-phase-commit-blocks.1',
    'In two-phase commit, bank A has voted yes and has not heard the decision.',
  ],
  ['No reply', 'undo-the-first-step.1', 'A saga books trips: first a flight, then a room.'],
  ['Safety and liveness', 'broken-or-not-yet.1', 'In two-phase commit, the coordinator is down.'],
  ['What a check proves', 'too-many-states.4', ''],
];

function questionText([title, address, scene]: Question, index: number): string {
  const [id, number] = address.split('.');
  const found = everyLesson.find(({ lesson }) => lesson.id === id);
  const stage = found?.lesson.stages[Number(number)];
  if (found === undefined || stage?.kind !== 'ask') throw new Error(`${address} is no question.`);
  return [
    `## ${index + 1}. ${title}`,
    `${scene} ${stage.say}`.trim(),
    stage.choices.map((choice) => `- ${choice}`).join('\n'),
    '<details><summary>Answer</summary>',
    `**${stage.choices[stage.answer]}**`,
    stage.because,
    `**Try it in "${found.lesson.title}"**, \`#${found.protocol.id}?n=${address}\``,
    '</details>',
  ].join('\n\n');
}

import type { Protocol } from '#faultline';
import { questions } from '../../docs/.vitepress/questions.ts';
import { everyLesson } from '../support/every-lesson.ts';
import { everySpec } from '../support/every-spec.ts';
import { withSection } from 'faultline/docgen';
import type { GeneratedPage } from './generated-page.ts';

/** The overview of protocols, with links to the pages that `faultline docs` generates. */
export const protocolPage: GeneratedPage = {
  path: 'docs/protocols/index.md',
  render: (present) =>
    withSection(withSection(present, 'first protocols', firstProtocols()), 'more', moreProtocols()),
};

/** The protocols to start with. Only the first one about a question names it. */
function firstProtocols(): string {
  const rows = questions.flatMap(({ question, protocols }) =>
    protocols.map((name, index) => {
      const protocol = everySpec.find(({ id }) => id === name);
      if (protocol === undefined) throw new Error(`There is no protocol ${name} in specs/.`);
      return `| ${index === 0 ? `**${question}**` : ''} | ${cellsOf(protocol)} |`;
    }),
  );
  return [
    '| question | protocol | its story | source |',
    '| --- | --- | --- | --- |',
    ...rows,
  ].join('\n');
}

function moreProtocols(): string {
  const first = new Set(questions.flatMap(({ protocols }) => protocols));
  const rows = everySpec.filter(({ id }) => !first.has(id)).map((one) => `| ${cellsOf(one)} |`);
  return ['| protocol | its story | source |', '| --- | --- | --- |', ...rows].join('\n');
}

function cellsOf({ id, title, source }: Protocol): string {
  // Stories without a number come first, as on the page of the protocol.
  const story = everyLesson.find(
    ({ protocol, lesson }) => protocol.id === id && lesson.stages[0]?.kind === 'tell',
  );
  return [`[${title}](../../specs/${id}/README.md)`, story?.lesson.about ?? '', source ?? ''].join(
    ' | ',
  );
}

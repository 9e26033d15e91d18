import { errorCodes } from '#faultline/internal';
import type { GeneratedPage } from './generated-page.ts';

const groups: Readonly<Record<string, string>> = {
  FL1: 'Protocols',
  FL2: 'Statecharts',
  FL3: 'Properties and fairness',
  FL4: 'Searches',
  FL5: 'Traces and links',
  FL6: 'Command line',
  FL7: 'Running processes',
  FL9: 'Bugs in Faultline',
};

/** The reference of error codes, generated from the same table as the errors. */
export const errorPage: GeneratedPage = {
  path: 'docs/reference/errors.md',
  render: () => {
    const sections = Object.entries(groups).map(([prefix, title]) => {
      const codes = Object.entries(errorCodes).filter(([code]) => code.startsWith(prefix));
      const rows = codes.map(([code, says]) => `- \`${code}\`: ${says}`);
      return [`## ${title}`, '', ...rows].join('\n');
    });
    const head = [
      '# Errors',
      '',
      'Each error message has a code, describes the problem and suggests a fix. A violated property is a result,',
      'not an error.',
    ];
    return `${[head.join('\n'), ...sections].join('\n\n')}\n`;
  },
};

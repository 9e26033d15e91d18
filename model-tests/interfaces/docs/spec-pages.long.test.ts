import { existsSync, readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { hasProtocolSections, sectionsOf } from '../../../src/docgen/sections.ts';
import { everySpec } from '../../support/every-spec.ts';
import { recordedMutants } from '../../support/mutants.ts';
import { readPage } from '../../support/page-files.ts';
import { repositoryRoot } from '../../support/read-tree.ts';
import { specPages } from '../../../.scripts/pages/spec-pages.ts';

describe('The READMEs of the specs', () => {
  it('exist for each folder', () => {
    const specs = join(repositoryRoot, 'specs');
    const folders = readdirSync(specs)
      .filter((name) => existsSync(join(specs, name, 'spec.ts')))
      .map((name) => `specs/${name}/README.md`);
    const readmes = specPages
      .map(({ path }) => path)
      .filter((path) => !/\/(?:extensions|pictures)\//.test(path));
    expect(readmes.sort()).toEqual(folders.sort());
  });

  it('have tables, and count the mutants if any are recorded', () => {
    for (const { id } of everySpec) {
      const readme = readPage(`specs/${id}/README.md`);
      const sections = sectionsOf(readme + readPage(`specs/${id}/extensions/README.md`));
      expect(hasProtocolSections(readme), id).toBe(true);
      expect(sections.includes('mutants'), id).toBe(recordedMutants(id) !== undefined);
    }
  });

  it('link only to files that the package has, too', () => {
    const isShipped =
      /^(?:specs\/(?:servers\/)?[\w-]+\/(?:extensions\/)?(?:README\.md|[\w-]+\.ts|pictures\/[\w-]+\.svg)|specs\/examples\/.+|docs\/.+\.md)$/;
    const targets = readdirSync(join(repositoryRoot, 'specs'), {
      recursive: true,
      encoding: 'utf8',
    })
      .filter((page) => page.endsWith('README.md'))
      .flatMap((page) => {
        const links = [...readPage(`specs/${page}`).matchAll(/\]\((?!https?:|#)([^)#]+)/g)];
        return links.map(([, path = '']) => posix.join('specs', page, '..', path));
      });
    expect(targets.length).toBeGreaterThan(33);
    expect(
      targets.filter((path) => !isShipped.test(path) || !existsSync(join(repositoryRoot, path))),
    ).toEqual([]);
  });
});

describe('the charts in the README of a main protocol', () => {
  /**
   * The events in a picture. The name of a state or an action, such as `preCommitted`, doesn't
   * count.
   */
  const eventsIn = (path: string) =>
    [...readPage(path).matchAll(/class="trigger"[^>]*>([^<]+)/g)].flatMap(([, text]) =>
      text!.split(/\W+/),
    );

  // Raft's paper calls `vote` and `appended` the results of its two RPCs.
  it.each([
    ['two-phase-commit', 'prepare yes no commit abort decisionRequest ack'],
    ['three-phase-commit', 'canCommit yes no preCommit ack commit abort stateRequest stateReport'],
    ['paxos', 'prepare promise accept accepted'],
    ['raft', 'requestVote vote appendEntries appended'],
    ['redlock', 'set ok nil compareAndDelete'],
    ['lamport-clocks', 'request acknowledgement release'],
    ['vector-clocks', 'message'],
  ])('show every message of %s without a click', (id, messages) => {
    const visible = readPage(`specs/${id}/README.md`).replaceAll(/<details>[^]*?<\/details>/g, '');
    const charts = [...visible.matchAll(/!\[The statechart .*\]\((.+)\)/g)];
    const shown = charts.flatMap(([, path]) => eventsIn(`specs/${id}/${path}`));
    expect(messages.split(' ').filter((message) => !shown.includes(message))).toEqual([]);
  });
});

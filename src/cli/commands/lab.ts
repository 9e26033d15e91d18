import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { filesManifest, Manifest } from '../../docgen/manifest.ts';
import { notesOn, updateFolder, type PlannedFile } from '../../docgen/output.ts';
import { escaped } from '../../report/pictures/svg.ts';
import { loadLab, type LabFiles } from '../lab/archive.ts';
import { labPort } from '../lab/link.ts';
import { readLabFile, serveLab } from '../lab/serve.ts';
import { labSite, type LabSite } from '../lab/site.ts';
import { watchSpec } from '../lab/watched-spec.ts';
import { withWholeScript } from '../lab/whole-script.ts';
import { refuse, type CommandRun } from '../options/options.ts';
import { exitCodes } from '../exit.ts';
import { findSpec } from '../load/specs.ts';
import { makeFolder } from '../trace-files.ts';
import { writeOut } from '../terminal.ts';
import type { LabInput } from './lab-options.ts';

/** `faultline lab`. */
export const labCommand: CommandRun<LabInput> = async (given) => {
  const port = portOf(given);
  const out = given.options.out;
  const found = given.argument === '' ? undefined : await findSpec(given.argument, {});
  const site = await withStudentAddress(
    await labSite(found, out === undefined),
    given.options.site,
  );
  const { files, place, isOwn } = site;
  if (out !== undefined) {
    makeFolder(out);
    const bundled = await withWholeScript(await loadLab());
    for (const note of notesOn(write(bundled, files, out))) writeOut(`${note}\n`);
    const how = isOwn ? 'any server of static files can serve it' : 'open index.html, or serve it';
    writeOut(`The lab is in ${out}: ${how}.\n`);
    return exitCodes.holds;
  }
  const watched = found !== undefined && isOwn ? watchSpec(found, site) : undefined;
  const { server, address } = await serveLab(
    loadLab,
    watched?.files ?? files,
    port,
    watched?.services,
  );
  const [lesson] = isOwn ? (found?.lessons ?? []) : [];
  const start = lesson === undefined ? place : `${place}?n=${lesson.id}`;
  writeOut(`The lab is at ${address}${start} (Ctrl-C stops it)\n`);
  await new Promise((resolve) => server.once('close', resolve));
  return exitCodes.holds;
};

/** Adds to the lab the address that it prints on homework sheets. */
async function withStudentAddress(site: LabSite, url: string | undefined): Promise<LabSite> {
  if (url === undefined) return site;
  if (!URL.canParse(url) || !/^https?:/.test(url)) {
    refuse('site', url, 'give a whole address, such as https://example.org/lab/.');
  }
  const page = (await loadLab()).get('index.html')!;
  const meta = `<meta name="faultline-site" content="${escaped(new URL(url).href)}" />`;
  const told = page.replace('</head>', () => `${meta}</head>`);
  return { ...site, files: new Map([...site.files, ['index.html', told]]) };
}

function portOf(given: LabInput): number {
  const port = given.options.port ?? labPort;
  const portMax = 65_535;
  return port > portMax ? refuse('port', port, `give a whole number from 0 to ${portMax}.`) : port;
}

/**
 * @throws FaultlineError `FL605` if a file of the user's is in the way, such as the `index.html` of
 *   a site.
 */
function write(bundled: LabFiles, own: LabFiles, out: string): readonly PlannedFile[] {
  const paths = [...bundled.keys(), ...own.keys()];
  const files = new Map(paths.map((path) => [path, readLabFile(bundled, own, path)!]));
  const manifest = new Manifest(out, filesManifest);
  const isEarlierLab =
    manifest.hashes.size === 0 &&
    ['specs.json', 'protocol-lab.js'].every((name) => existsSync(join(out, name)));
  const isEarlier = (path: string, present: string) =>
    isEarlierLab && (path !== 'index.html' || present.includes('Faultline'));
  return updateFolder({ folder: out, manifest, isEarlier }, files);
}

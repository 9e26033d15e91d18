import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { filesManifest, Manifest } from '../../docgen/manifest.ts';
import { notesOn, updateFolder, type PlannedFile } from '../../docgen/output.ts';
import { escaped } from '../../pictures/svg.ts';
import { pathFrom } from '../../portable.ts';
import { labPort } from '../lab/link.ts';
import { serveLab, type OwnFiles } from '../lab/serve.ts';
import { labSite, type LabSite } from '../lab/site.ts';
import { watchSpec } from '../lab/watched-spec.ts';
import { refuse, type CommandRun } from '../options/options.ts';
import { exitCodes } from '../../exit.ts';
import { findSpec } from '../../load/specs.ts';
import { makeFolder } from '../trace-files.ts';
import { writeOut } from '../../terminal.ts';
import type { LabInput } from './lab-options.ts';

/** `faultline lab`. */
export const labCommand: CommandRun<LabInput> = async (given) => {
  const port = portOf(given);
  const out = given.options.out;
  const found = given.argument === '' ? undefined : await findSpec(given.argument, {});
  const site = withStudentAddress(await labSite(found, out === undefined), given.options.site);
  const { folder, files, place, isOwn } = site;
  if (out !== undefined) {
    makeFolder(out);
    for (const note of notesOn(write(folder, files, out))) writeOut(`${note}\n`);
    const how = isOwn ? 'any server of static files can serve it' : 'open index.html, or serve it';
    writeOut(`The lab is in ${out}: ${how}.\n`);
    return exitCodes.holds;
  }
  const watched = found !== undefined && isOwn ? watchSpec(found, site) : undefined;
  const { server, address } = await serveLab(
    folder,
    watched?.files ?? files,
    port,
    watched?.services,
  );
  writeOut(`The lab is at ${address}${place} (Ctrl-C stops it)\n`);
  await new Promise((resolve) => server.once('close', resolve));
  return exitCodes.holds;
};

/** Tells the page which address to print on homework. */
function withStudentAddress(site: LabSite, url: string | undefined): LabSite {
  if (url === undefined) return site;
  if (!URL.canParse(url) || !/^https?:/.test(url)) {
    refuse('site', url, 'give a whole address, such as https://example.org/lab/.');
  }
  const page =
    site.files.get('index.html') ?? readFileSync(join(site.folder, 'index.html'), 'utf8');
  const meta = `<meta name="faultline-site" content="${escaped(new URL(url).href)}" />`;
  const told = page.replace('</head>', () => `${meta}</head>`);
  return { ...site, files: new Map([...site.files, ['index.html', told]]) };
}

function portOf(given: LabInput): number {
  const port = given.options.port ?? labPort;
  const portMax = 65_535;
  return port > portMax ? refuse('port', port, `give a whole number from 0 to ${portMax}.`) : port;
}

/** @throws FaultlineError `FL605` if a file of the user's is in the way, such as the `index.html` of a site. */
function write(folder: string, own: OwnFiles, out: string): readonly PlannedFile[] {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .map((path) => [pathFrom(folder, path), readFileSync(path, 'utf8')] as const);
  const manifest = new Manifest(out, filesManifest);
  const isEarlierLab =
    manifest.hashes.size === 0 &&
    ['specs.json', 'protocol-lab.js'].every((name) => existsSync(join(out, name)));
  const isEarlier = (path: string, present: string) =>
    isEarlierLab && (path !== 'index.html' || present.includes('Faultline'));
  return updateFolder({ folder: out, manifest, isEarlier }, new Map([...files, ...own]));
}

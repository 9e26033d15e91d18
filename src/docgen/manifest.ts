import { join } from 'node:path';
import { FaultlineError } from '../base/errors.ts';
import { read, write, type WrittenFiles } from './text-files.ts';

/** The manifest of a folder of documentation. It also caches the checks of protocols. */
export const docsManifest = '.faultline-docs.json';

/** The manifest of other folders, such as a copy of the lab. */
export const filesManifest = '.faultline-files';

interface ManifestJson {
  readonly format: string;
  readonly version: number;
  /**
   * The hashes of the generated files, by path. A file has two hashes while it is being replaced.
   */
  readonly files?: Readonly<Record<string, readonly string[]>>;
  readonly protocols?: Readonly<
    Record<string, { readonly pages?: { files?: WrittenFiles } | undefined }>
  >;
}

const version = 4;

/**
 * The record of what Faultline has written into a folder. Only a file with a hash in it may be
 * replaced or removed.
 */
export class Manifest {
  /** The hashes of each file, by its path in the folder. Changes last once they are saved. */
  readonly hashes: Map<string, readonly string[]>;
  /** The cached checks, by the id of their protocol. */
  protocols: NonNullable<ManifestJson['protocols']>;
  readonly #path: string;
  readonly #format: string;

  /**
   * Reads a manifest. A missing or damaged one is empty.
   *
   * @throws FaultlineError `FL605` if another file has its name.
   */
  constructor(folder: string, name: typeof docsManifest | typeof filesManifest = docsManifest) {
    this.#path = join(folder, name);
    this.#format = name === docsManifest ? 'faultline-docs' : 'faultline-files';
    const json = this.#parsed();
    // Also read the hashes that a manifest without a list of files stores with each protocol.
    const earlier = Object.values(json?.protocols ?? {}).flatMap(({ pages }) =>
      Object.entries(pages?.files ?? {}).map(([path, hash]) => [path, [hash]] as const),
    );
    this.hashes = new Map(json?.files === undefined ? earlier : Object.entries(json.files));
    this.protocols = json?.version === version ? (json.protocols ?? {}) : {};
  }

  #parsed(): ManifestJson | undefined {
    const text = read(this.#path)?.trim() ?? '';
    if (text === '') return undefined;
    if (/^\{\s*"format":\s*"([^"]*)"/.exec(text)?.[1] !== this.#format)
      throw inTheWay([this.#path]);
    try {
      return JSON.parse(text) as ManifestJson;
    } catch {
      return undefined;
    }
  }

  /** @throws FaultlineError `FL604` if the file can't be written. */
  save(): void {
    // With a line for each file, Git can merge the manifests of two branches.
    const lines = [...this.hashes.keys()]
      .sort()
      .map((path) => `\n${JSON.stringify(path)}:${JSON.stringify(this.hashes.get(path))}`);
    const start = `{"format":"${this.#format}","version":${version},"files":{`;
    const text = `${start}${lines.join()}\n},\n"protocols":${JSON.stringify(this.protocols)}}\n`;
    if (text !== read(this.#path)) write(this.#path, text);
  }
}

/** The error for user files that generated files would overwrite. */
export function inTheWay(paths: readonly string[]): FaultlineError {
  const names = paths.map((path) => `"${path}"`).join(', ');
  const [is, it] = paths.length === 1 ? ['is', 'it'] : ['are', 'them'];
  return new FaultlineError(
    'FL605',
    `${names} ${is} there already, and Faultline has no record of writing ${it} with this content.`,
    `move ${it} away, or delete ${it} if you don't need ${it}, and run the command again; or name another folder with --out.`,
  );
}

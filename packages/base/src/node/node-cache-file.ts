/** Stores V8's code cache for one script. Any failure only makes the next start slower, so errors are ignored. */
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  lstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { crc32 } from 'node:zlib';

const checksumBytes = 4;

/** Returns the directories that may hold the cache, in order of preference. */
export function cacheDirectories(env: NodeJS.ProcessEnv): string[] {
  if (env['NODE_DISABLE_COMPILE_CACHE'] !== undefined) return [];
  const temporary = [join(tmpdir(), `tidelog-cache-${process.getuid?.() ?? 'user'}`)].filter(isOwnedOrAbsent);
  try {
    return [
      env['NODE_COMPILE_CACHE'] || join(env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'tidelog'),
      ...temporary,
    ];
  } catch {
    // An arbitrary user ID in a container has no home directory.
    return temporary;
  }
}

/**
 * The file holds a checksum of the source and the cached code, followed by the code. V8 itself compares only the length
 * of the source, and can crash on corrupt code.
 */
export class CacheFile {
  readonly #paths: readonly string[];
  readonly #sourceChecksum: number;

  /** `paths` are alternative locations of the file, in order of preference. */
  constructor(paths: readonly string[], source: Buffer) {
    this.#paths = paths;
    this.#sourceChecksum = crc32(source);
  }

  /** Returns the cached code, or undefined if no location has a trusted and intact file for this source. */
  read(): Buffer | undefined {
    for (const path of this.#paths) {
      const file = readTrusted(path);
      if (file === undefined || file.length <= checksumBytes) continue;
      const code = file.subarray(checksumBytes);
      if (file.readUInt32BE() === crc32(code, this.#sourceChecksum)) return code;
    }
    return undefined;
  }

  /** Replaces the file atomically in the first writable location. Calls `serialize` only if there is one. */
  write(serialize: () => Buffer): void {
    for (const path of this.#paths) {
      const temporary = `${path}.${Math.random().toString(36).slice(2)}`;
      try {
        createDirectory(dirname(path));
        using file = open(temporary, 'wx');
        using _cleanup = { [Symbol.dispose]: () => rmSync(temporary, { force: true }) };
        const code = serialize();
        const checksum = Buffer.alloc(checksumBytes);
        checksum.writeUInt32BE(crc32(code, this.#sourceChecksum));
        for (const part of [checksum, code]) writeFileSync(file.descriptor, part);
        return renameSync(temporary, path);
      } catch {
        continue;
      }
    }
  }
}

/** The cache is executable code, so it is read only if the current user owns it and no other user can modify it. */
function readTrusted(path: string): Buffer | undefined {
  try {
    // In a shared directory, another user could plant a symbolic link, or a FIFO that blocks the read.
    using file = open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    const { uid, mode } = fstatSync(file.descriptor);
    // Windows has no user IDs or modes. Its home and temporary directories are private.
    const isTrusted = process.getuid === undefined || (uid === process.getuid() && (mode & 0o022) === 0);
    return isTrusted ? readFileSync(file.descriptor) : undefined;
  } catch {
    return undefined;
  }
}

/** Creates a directory and its parents. Node's `recursive` option loops forever below /proc. */
function createDirectory(path: string): void {
  if (existsSync(path)) return;
  if (dirname(path) !== path) createDirectory(dirname(path));
  try {
    mkdirSync(path, 0o700);
  } catch (error) {
    // Another process may have created it in the meantime.
    if (!existsSync(path)) throw error;
  }
}

/** Returns false if another user has created `path`, which could be a symbolic link to any directory. */
function isOwnedOrAbsent(path: string): boolean {
  try {
    const stats = lstatSync(path, { throwIfNoEntry: false });
    return stats === undefined || process.getuid === undefined || stats.uid === process.getuid();
  } catch {
    return false;
  }
}

function open(path: string, flags: string | number): Disposable & { readonly descriptor: number } {
  const descriptor = openSync(path, flags, 0o600);
  return { descriptor, [Symbol.dispose]: () => closeSync(descriptor) };
}

/**
 * Loads the scripts of the bundled `tidelog` command with a V8 code cache. Node's own compile cache is created before a
 * module runs, so it lacks the functions that V8 compiles on their first call. This cache is created afterwards.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';
import { cacheDirectories, CacheFile } from './cache-file.ts';

/** The value of a script. See scripts/chunk-to-script.ts. */
type ModuleFunction = (exports: object, require: (id: string) => unknown, url: string, path: string) => void;

/** The scripts that were compiled without a valid cache. It stays empty if the command runs from its sources. */
const uncached = new Map<Script, CacheFile>();

/**
 * Runs the script at `entry`. Scripts require each other as `./name.js`, and this module as `script-loader`. Each
 * `profile` has its own cache files.
 */
export function runScript(entry: URL, profile: string): void {
  const directory = dirname(fileURLToPath(entry));
  const installation = crc32(`${directory} ${process.version} ${process.arch}`).toString(16);
  const caches = cacheDirectories(process.env).map((parent) => join(parent, `${profile}-${installation}`));
  const requireFromNode = createRequire(entry);
  const modules = new Map<string, object>([['script-loader', { saveCodeCache, saveCodeCacheGradually }]]);
  const load = (id: string): object => {
    const path = join(directory, id);
    const exports = {};
    compile(path, caches)(exports, require, pathToFileURL(path).href, path);
    modules.set(id, exports);
    return exports;
  };
  const require = (id: string): unknown => modules.get(id) ?? (id.startsWith('./') ? load(id) : requireFromNode(id));
  load(basename(entry.pathname));
}

/** Saves the code compiled so far for each script that had no valid cache. */
export function saveCodeCache(): void {
  while (uncached.size > 0) saveNextScript();
}

/** Like {@link saveCodeCache}, but yields to the event loop after each script. */
export async function saveCodeCacheGradually(): Promise<void> {
  while (uncached.size > 0) {
    saveNextScript();
    await setImmediate();
  }
}

function saveNextScript(): void {
  for (const [script, cache] of uncached) {
    uncached.delete(script);
    return cache.write(() => script.createCachedData());
  }
}

function compile(filename: string, caches: readonly string[]): ModuleFunction {
  const source = readFileSync(filename);
  const paths = caches.map((directory) => join(directory, `${basename(filename, '.js')}.cache`));
  const cache = new CacheFile(paths, source);
  const cachedData = cache.read();
  const script = new Script(source.toString(), { filename, cachedData });
  if (cachedData === undefined || script.cachedDataRejected === true) uncached.set(script, cache);
  return script.runInThisContext() as ModuleFunction;
}

/**
 * Loads the bundled scripts of the `tidelog` command and the test kit with a V8 code cache. Node's own compile cache is
 * created before a module runs, so it lacks the functions that V8 compiles on their first call. This cache is created
 * afterwards.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { runInThisContext, Script } from 'node:vm';
import { crc32 } from 'node:zlib';
import { cacheDirectories, CacheFile } from './node-cache-file.ts';

/** The value of a script. See scripts/chunk-to-script.ts. */
type ModuleFunction = (exports: object, require: (id: string) => unknown, url: string, path: string) => void;

/** The scripts that were compiled without a valid cache. It stays empty outside a bundle. */
const uncached = new Map<Script, CacheFile>();

/**
 * Runs the script at `entry` and returns its exports. Scripts require each other as `./name.js`, and this module as
 * `script-loader`. Each `profile` has its own cache files. A library passes its own `require`, which loads the scripts
 * where the cache is unavailable.
 */
export function runScript(entry: URL, profile: string, requireFromHost = createRequire(entry)): object {
  const directory = dirname(fileURLToPath(entry));
  const installation = crc32(`${directory} ${process.version} ${process.arch}`).toString(16);
  const caches = cacheDirectories(process.env).map((parent) => join(parent, `${profile}-${installation}`));
  const modules = new Map<string, object>([['script-loader', { saveCodeCache, saveCodeCacheGradually }]]);
  const load = (id: string): object => {
    const path = join(directory, id);
    const exports = {};
    const run = canUseCache() ? compile(path, caches) : (requireFromHost(path) as ModuleFunction);
    run(exports, require, pathToFileURL(path).href, path);
    modules.set(id, exports);
    return exports;
  };
  const require = (id: string): unknown =>
    modules.get(id) ?? (id.startsWith('./') ? load(id) : (process.getBuiltinModule(id) ?? requireFromHost(id)));
  return load(basename(entry.pathname));
}

/**
 * Cached code can run only in the main context of Node.js. In a sandbox such as jest's, its errors and arrays would
 * fail the caller's `instanceof` checks and strict comparisons.
 */
function canUseCache(): boolean {
  return !('bun' in process.versions || 'deno' in process.versions) && runInThisContext('Object') === Object;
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

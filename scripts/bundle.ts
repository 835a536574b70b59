/**
 * Bundles the `tidelog` command into a few files, which start much faster than hundreds of modules. Code that a broker
 * does not need to serve requests goes into separate chunks that load on demand. The entry point, main.js, is a
 * loader that runs the chunks with a code cache (packages/base/src/node/node-script-loader.ts).
 */
import { existsSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { build, type BuildOptions, type Metafile, type Plugin } from 'esbuild';
import workspace from '../package.json' with { type: 'json' };
import { chunkToScript } from './chunk-to-script.ts';
import { buildConsole } from './console.ts';
import { writeLicenses } from './licenses.ts';

const root = resolve(import.meta.dirname, '..');

/** The oldest supported versions of Node.js. The libraries run inside other applications, so they support more. */
export const oldestNode = { command: workspace.engines.node.slice('>='.length), libraries: '22.15' } as const;

/** Optional native dependencies of packages/cli. They cannot be bundled and are loaded on first use. */
export const nativeLibraries = ['lz4-napi', 'snappy'];

/** The modules that run in worker threads. Each is a file of its own, which `workerFile` finds by this name. */
export const workerEntryPoints = {
  'console-worker': 'packages/console/src/worker/console-worker.ts',
  'registry-worker': 'packages/registry/src/formats/registry-worker.ts',
  'schema-worker': 'packages/console/src/decoders/schema-worker.ts',
};

/**
 * An esbuild plugin that loads Node's built-in modules with `process.getBuiltinModule`.
 *
 * An ES `import` is slower, because it evaluates every export of a built-in and so loads unused modules. That costs a
 * tenth of a short command's run time. `require` would prevent users from bundling the library into an ES module.
 */
export const builtins: Plugin = {
  name: 'builtins',
  setup: (bundle) => {
    bundle.onResolve({ filter: /^node:/ }, ({ path, kind }) => {
      return kind === 'import-statement' ? { path, namespace: 'builtin' } : undefined;
    });
    bundle.onLoad({ filter: /.*/, namespace: 'builtin' }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule('${path}')`,
    }));
  },
};

const commonOptions = {
  absWorkingDir: root,
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: `node${oldestNode.command}`,
  conditions: ['source'],
  external: nativeLibraries,
  // Leave keepNames off, because it would add an Object.defineProperty call per closure. Names are preserved anyway,
  // since identifiers are not minified.
  keepNames: false,
  minifyWhitespace: true,
  minifySyntax: true,
  legalComments: 'eof',
  metafile: true,
  logLevel: 'warning',
} satisfies BuildOptions;

/** Bundled CommonJS libraries require Node's built-in modules. */
const requireBanner = { js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" };

/** An esbuild plugin that makes the chunks use the running loader instead of a second copy. */
export const externalLoader: Plugin = {
  name: 'external-loader',
  setup: (bundle) => {
    bundle.onResolve({ filter: /^@tidelog\/base\/script-loader$/ }, () => ({ path: 'script-loader', external: true }));
  },
};

export async function bundleCommand(to: string): Promise<void> {
  // Build in a private directory, because two commands that start concurrently may both build the bundle.
  const fresh = `${to}.${process.pid}`;
  rmSync(fresh, { recursive: true, force: true });
  const modules = await buildModules(fresh);
  const scripts = await buildScripts(fresh);
  writeLicenses(fresh, [...modules, scripts]);
  await buildConsole(join(fresh, 'console'));
  rmSync(to, { recursive: true, force: true });
  renameSync(fresh, to);
  if (!existsSync(join(to, 'main.js'))) throw new Error(`bundling failed: ${to} does not contain main.js`);
  const files = readdirSync(to);
  const bytes = files.reduce((sum, file) => sum + statSync(join(to, file)).size, 0);
  console.log(`${relative(root, to)}: ${files.length} files, ${Math.round(bytes / 1024)} KiB`);
}

/** Bundles the Helm chart's updater. Only the image has it, so that the npm package needs no Kubernetes client. */
export async function bundleUpdater(to: string): Promise<void> {
  const { metafile } = await build({
    ...commonOptions,
    entryPoints: ['packages/updater/src/main.ts'],
    outfile: join(to, 'main.mjs'),
    plugins: [builtins],
    banner: requireBanner,
  });
  writeLicenses(to, [metafile]);
}

/** Builds the ES modules that Node loads itself. */
async function buildModules(outdir: string): Promise<Metafile[]> {
  const loader = await build({
    ...commonOptions,
    entryPoints: { main: 'packages/cli/src/loader/main.ts' },
    outdir,
    plugins: [builtins],
  });
  const workers = await build({
    ...commonOptions,
    entryPoints: workerEntryPoints,
    outdir,
    plugins: [builtins],
    banner: requireBanner,
  });
  return [loader.metafile, workers.metafile];
}

/** Builds the scripts that the loader runs: command.js and its chunks. */
async function buildScripts(outdir: string): Promise<Metafile> {
  const { outputFiles, metafile } = await build({
    ...commonOptions,
    entryPoints: { command: 'packages/cli/src/main.ts' },
    outdir,
    write: false,
    splitting: true,
    chunkNames: '[name]-[hash]',
    plugins: [externalLoader],
    // These two globals are getters. Caching them avoids a call on every use.
    banner: { js: 'const { Buffer: __Buffer, performance: __performance } = globalThis;' },
    define: { Buffer: '__Buffer', performance: '__performance' },
  });
  for (const { path, text } of outputFiles) writeFileSync(path, chunkToScript(path, text));
  return metafile;
}

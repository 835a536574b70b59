/**
 * The `tidelog` command in few files: a broker that reads one file is ready sooner than one that reads three hundred.
 * What serving does not need is a chunk of its own, loaded on demand.
 */
import { existsSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { buildConsole } from './console.ts';

const root = resolve(import.meta.dirname, '..');

/** What bundles run on; the source itself needs a newer one, which the workspace installs. */
export const oldestNode = 'node22.15';

/** Cannot be bundled: dependencies of packages/cli, loaded at first use, and done without where they are missing. */
export const nativeLibraries = ['@node-rs/crc32', 'lz4-napi', 'snappy'];

/**
 * Node's own modules, asked of the process. An `import` of one reads all that it has, and so loads streams, workers and
 * a parser of content types that nobody asked for: a tenth of what a short command takes. And a library with `require`
 * could not become part of somebody's ES module.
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

export async function bundleCommand(to: string): Promise<void> {
  // Two commands that start at once may both make it.
  const fresh = `${to}.${process.pid}`;
  rmSync(fresh, { recursive: true, force: true });
  await build({
    absWorkingDir: root,
    entryPoints: { main: 'packages/cli/src/main.ts' },
    outdir: fresh,
    chunkNames: '[name]-[hash]',
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: oldestNode,
    conditions: ['source'],
    external: nativeLibraries,
    plugins: [builtins],
    // CommonJS libraries inside the bundle call require for Node's own modules.
    banner: {
      js:
        `import { createRequire as __createRequire } from 'node:module';` +
        `const require = __createRequire(import.meta.url);` +
        `const { Buffer: __Buffer, performance: __performance } = globalThis;`,
    },
    // These two globals are getters, which V8 calls at each use.
    define: { Buffer: '__Buffer', performance: '__performance' },
    // No name is minified, so names are right without it; with it every closure costs an Object.defineProperty.
    keepNames: false,
    minifyWhitespace: true,
    minifySyntax: true,
    legalComments: 'eof',
    logLevel: 'warning',
  });
  await buildConsole(join(fresh, 'console'));
  rmSync(to, { recursive: true, force: true });
  renameSync(fresh, to);
  if (!existsSync(join(to, 'main.js'))) throw new Error('the bundle has no main.js');
  const files = readdirSync(to);
  const bytes = files.reduce((sum, file) => sum + statSync(join(to, file)).size, 0);
  console.log(`${relative(root, to)}: ${files.length} files, ${Math.round(bytes / 1024)} KiB`);
}

/** Bundles the playground into static files, which also work without a web server. */
import { rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { writeLicenses } from '../licenses.ts';

const root = resolve(import.meta.dirname, '../..');
const shimsDirectory = join(root, 'playground/src/shims');

/** A node imports these on demand, for listeners and settings that the playground does not have. */
const unusedPackages = /^(fastify|jose|node-forge|pino|prom-client|@tidelog\/registry|@(aws-sdk|fastify|smithy)\/.*)$/;

const shims: Plugin = {
  name: 'shims',
  setup(bundler) {
    for (const filter of [/^node:/, unusedPackages])
      bundler.onResolve({ filter }, ({ path }) => ({ path, namespace: 'shim' }));
    bundler.onLoad({ filter: /./, namespace: 'shim' }, ({ path }) => ({
      contents: `module.exports = require('./modules.ts').builtinModule('${path}')`,
      resolveDir: shimsDirectory,
    }));
  },
};

/** With `siteUrl`, the page links to the documentation site. */
export async function buildPlayground(directory: string, { siteUrl }: { siteUrl?: string } = {}): Promise<void> {
  rmSync(directory, { recursive: true, force: true });
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: [
      'playground/src/page/index.html',
      'playground/src/page/main.tsx',
      'playground/src/page/style/style.css',
      'packages/console/src/page/icon.svg',
    ],
    outdir: resolve(directory),
    entryNames: '[name]',
    loader: { '.html': 'copy', '.svg': 'copy' },
    bundle: true,
    minify: true,
    // Browsers do not load modules from file: URLs.
    format: 'iife',
    // The oldest browsers with iterator helpers and light-dark(). index.html names them too.
    target: ['chrome123', 'firefox131', 'safari18.4'],
    conditions: ['source'],
    plugins: [shims],
    inject: [join(shimsDirectory, 'globals.ts')],
    define: { siteUrl: JSON.stringify(siteUrl ?? null), 'import.meta': '{"url":"file:///playground/main.js"}' },
    metafile: true,
    logLevel: 'warning',
  });
  writeLicenses(directory, [metafile]);
}

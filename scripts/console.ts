/**
 * Builds the web console: scripts, a style sheet, an icon and licenses with hashed file names, and the index.html that
 * references them. The build takes only about 100 ms, so bundle.ts runs it every time it bundles the `tidelog` CLI.
 */
import { hash } from 'node:crypto';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { build } from 'esbuild';
import { bundledFiles, licensesOf } from './licenses.ts';

const page = resolve(import.meta.dirname, '../packages/console/src/page');

export async function buildConsole(to: string): Promise<void> {
  rmSync(to, { recursive: true, force: true });
  const { metafile } = await build({
    absWorkingDir: page,
    entryPoints: ['main.tsx', 'style/style.css', 'icon.svg'],
    outdir: to,
    entryNames: '[name]-[hash]',
    assetNames: '[name]-[hash]',
    chunkNames: 'chunk-[hash]',
    bundle: true,
    splitting: true,
    minify: true,
    format: 'esm',
    conditions: ['source', 'module'],
    jsx: 'automatic',
    jsxImportSource: 'preact',
    // Run React libraries on Preact. packages/console/tsconfig.json has the same aliases.
    alias: { react: 'preact/compat', 'react-dom': 'preact/compat', 'react/jsx-runtime': 'preact/jsx-runtime' },
    define: { 'process.env.NODE_ENV': '"production"' },
    loader: { '.svg': 'copy' },
    // The oldest browsers that support the CSS function light-dark().
    target: ['chrome123', 'firefox120', 'safari17.5'],
    metafile: true,
    logLevel: 'warning',
  });
  const names = Object.keys(metafile.outputs).map((path) => basename(path));
  const nameOf = (start: string): string => names.find((name) => name.startsWith(start)) ?? '';
  const licenses = licensesOf(bundledFiles(metafile, page));
  const licensesName = `licenses-${hash('sha256', licenses).slice(0, 8)}.txt`;
  const html = readFileSync(join(page, 'index.html'), 'utf8')
    .replace('SCRIPT', nameOf('main-'))
    .replace('STYLE', nameOf('style-'))
    .replace('ICON', nameOf('icon-'))
    .replace('</head>', `<link rel="license" href="${licensesName}" /></head>`);
  writeFileSync(join(to, licensesName), licenses);
  writeFileSync(join(to, 'index.html'), html);
}

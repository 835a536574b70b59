/**
 * `npm run site`: builds the documentation site into site/dist with VitePress. The pages are the repository's Markdown
 * files and references that are generated from the code. It fails on a broken link or a sample's type error.
 */
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readFlags } from '@tidelog/harness';
import workspace from '../../package.json' with { type: 'json' };
import { brokenAnchors } from './broken-anchors.ts';
import { checkCodeSamples } from './code-samples.ts';
import { packLibraries } from './library-types.ts';
import { contentOf, guideSidebar, pageOf, sources } from './pages.ts';
import { cliReference } from './references/cli.ts';
import { configurationReference } from './references/configuration.ts';
import { errorReference } from './references/errors.ts';
import { httpReferences } from './references/http.ts';
import { typescriptReference } from './references/typescript.ts';
import { buildPlayground } from '../playground/build.ts';
import { run } from '../portable.ts';

const help = `npm run site               build the site into site/dist
npm run site -- --serve    build it and serve it on localhost

Set SITE_BASE if the site is not served from the root of its domain, for example SITE_BASE=/tidelog/.`;

const flags = readFlags(help, { serve: { type: 'boolean', default: false } });
const cache = 'site/.cache';

console.log('Installing the site generator...');
runInSite('npx', '--yes', workspace.packageManager, 'install', '--frozen-lockfile', '--reporter=silent');
rmSync(cache, { recursive: true, force: true });
console.log('Checking the code samples...');
failOn(checkCodeSamples([...sources, 'site/index.md'], await packLibraries()));
console.log('Generating the pages...');
await writePages();
runInSite('node_modules/.bin/vitepress', 'build');
failOn(brokenAnchors('site/dist'));
await buildPlayground('site/dist/playground', { siteUrl: '../' });
console.log('The site is in site/dist.');
if (flags.serve) runInSite('node_modules/.bin/vitepress', 'preview');

async function writePages(): Promise<void> {
  for (const source of sources) write(`pages/${pageOf(source)}`, contentOf(source));
  cpSync('site/index.md', join(cache, 'pages/index.md'));
  cpSync('docs/images', join(cache, 'pages/images'), { recursive: true });
  const { metrics, adminApi, openApi } = await httpReferences();
  const references = {
    'Broker configuration': configurationReference('broker'),
    'Topic configuration': configurationReference('topic'),
    'Group configuration': configurationReference('group'),
    Commands: await cliReference(),
    Metrics: metrics,
    'Error codes': errorReference(),
    'Admin API': adminApi,
    'Client API': typescriptReference('@tidelog/client', cache),
    'Test kit API': typescriptReference('@tidelog/testing', cache),
  };
  const items = Object.entries(references).map(([text, page]) => {
    const link = `/reference/${text.toLowerCase().replaceAll(' ', '-')}`;
    write(`pages${link}.md`, page);
    return { text, link };
  });
  write('pages/public/openapi.json', openApi);
  write('sidebar.json', JSON.stringify(guideSidebar().toSpliced(-1, 0, { text: 'Reference', items })));
}

function write(path: string, content: string): void {
  mkdirSync(dirname(join(cache, path)), { recursive: true });
  writeFileSync(join(cache, path), content);
}

function runInSite(program: string, ...args: readonly string[]): void {
  run(program, args, { cwd: 'site', stdio: 'inherit' });
}

function failOn(problems: readonly string[]): void {
  if (problems.length === 0) return;
  console.error(problems.join('\n'));
  process.exit(1);
}

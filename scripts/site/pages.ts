/** Maps the repository's Markdown files to the pages of the site, and rewrites the links between them. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path/posix';
import { glob } from '../portable.ts';

export interface SidebarGroup {
  readonly text: string;
  readonly items: readonly { readonly text: string; readonly link: string }[];
}

export const sources = glob([
  '*.md',
  'docs/**/*.md',
  'packages/*/README.md',
  'examples/README.md',
  'examples/*/README.md',
]).toSorted();

/** Returns the path on the site of a Markdown file or image, or undefined for any other file. */
export function pageOf(path: string): string | undefined {
  if (path === 'README.md') return 'quick-start.md';
  if (path === 'docs/README.md') return 'contents.md';
  if (path.startsWith('docs/')) return path.slice('docs/'.length);
  if (!sources.includes(path))
    return sources.includes(join(path, 'README.md')) ? pageOf(join(path, 'README.md')) : undefined;
  if (path === 'packages/cli/README.md') return 'cli-package.md';
  // testing.md is the test kit's page.
  if (path === 'TESTING.md') return 'testing-tidelog.md';
  return path
    .replace(/^packages\//, '')
    .replace('/README.md', '.md')
    .toLowerCase();
}

/** Returns the file's text with links for the site. Throws if a link points to a file that does not exist. */
export function contentOf(source: string): string {
  const page = pageOf(source) ?? source;
  const rewrite = (_: string, label: string, href: string, anchor = ''): string => {
    const target = join(dirname(source), href).replace(/\/$/, '');
    if (!existsSync(target)) throw new Error(`${source} links to ${href}, which does not exist`);
    if (target === 'playground/README.md') {
      // Link to the playground itself. The target attribute keeps VitePress's router from handling the click.
      return `<a href="./${relative(dirname(page), 'playground')}/${anchor}" target="_self">${label}</a>`;
    }
    const linked = pageOf(target);
    if (linked !== undefined) return `[${label}](./${relative(dirname(page), linked)}${anchor})`;
    const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repository } = process.env;
    return repository === undefined ? label : `[${label}](${server}/${repository}/blob/main/${target}${anchor})`;
  };
  return readFileSync(source, 'utf8')
    .split(/(^ *```.*?^ *```)/gms)
    .map((part, i) => (i % 2 === 1 ? part : part.replaceAll(/\[([^\][]*)\]\((?!\w+:)([^)#]+)(#[^)]*)?\)/g, rewrite)))
    .join('');
}

/** Builds the sidebar from the sections of the documentation index. */
export function guideSidebar(): SidebarGroup[] {
  const sections = contentOf('docs/README.md').split(/^## /m).slice(1);
  return sections.map((section) => ({
    text: section.slice(0, section.indexOf('\n')),
    items: Array.from(section.matchAll(/^- \[(.*?)\]\(\.(.*?)\.md.*?\)/gm), ([, text = '', link = '']) => ({
      text,
      link,
    })),
  }));
}

/** Checks that the links and the source paths in the Markdown files point to files and headings that exist. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';

const pages = globSync([
  '*.md',
  'docs/**/*.md',
  'packages/*/README.md',
  '{bench,examples,examples/*}/README.md',
]).toSorted();

/** Returns a page without its fenced code blocks. */
function proseOf(page: string): string {
  return readFileSync(page, 'utf8').replaceAll(/^ *```[\s\S]*?^ *```/gm, '');
}

/** Returns the anchors that GitHub generates for the headings of a page. */
function anchorsOf(page: string): string[] {
  return Array.from(proseOf(page).matchAll(/^#+ (.*)$/gm), ([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\w\- ]/g, '')
      .replaceAll(' ', '-'),
  );
}

test('every relative link points to an existing file and heading', () => {
  const broken: string[] = [];
  for (const page of pages) {
    for (const [link, path = '', anchor] of proseOf(page).matchAll(/\]\((?!https?:)([^)#]*)(?:#([^)]*))?\)/g)) {
      const target = path === '' ? page : join(dirname(page), path);
      const exists = existsSync(target) && (anchor === undefined || anchorsOf(target).includes(anchor));
      if (!exists) broken.push(`${page}: ${link}`);
    }
  }
  expect(broken).toEqual([]);
});

test('every repository path in a code span exists', () => {
  const missing = pages.flatMap((page) =>
    Array.from(proseOf(page).matchAll(/`((?:packages|test|bench|scripts|deploy)\/[\w./-]*)`/g))
      .filter(([, path = '']) => !existsSync(path))
      .map(([path]) => `${page}: ${path}`),
  );
  expect(missing).toEqual([]);
});

test('every alert links to a troubleshooting section', () => {
  const page = 'docs/troubleshooting.md';
  const links = anchorsOf(page).map((anchor) => `runbook_url: ${page}#${anchor}\n`);
  const [, ...rules] = readFileSync('deploy/alerts.yml', 'utf8').split('- alert: ');
  expect(rules.filter((rule) => !links.some((link) => rule.includes(link)))).toEqual([]);
});

/**
 * Generates the performance figures in the documentation from the newest results. A page marks each generated block
 * with `<!-- generated: NAME -->` and `<!-- end generated -->`. The text outside of these markers is handwritten.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { reportOf } from './blocks.ts';
import { newestResults, resultsDirectory } from './results.ts';

const root = join(import.meta.dirname, '../../..');
const pages = ['README.md', 'docs/operate/performance.md'].map((page) => join(root, page));

/** Returns the content of each generated file by its absolute path. */
export function generatePerformanceFiles(): Map<string, string> {
  const { blocks, charts } = reportOf(newestResults(resultsDirectory));
  const files = new Map(pages.map((page) => [page, fillBlocks(readFileSync(page, 'utf8'), blocks)]));
  for (const name of blocks.keys()) {
    if (![...files.values()].some((text) => text.includes(`<!-- generated: ${name} -->`)))
      throw new Error(`docs/operate/performance.md has no block for the results of ${name}: add a section for them`);
  }
  for (const [path, svg] of charts) files.set(join(root, 'docs', path), svg);
  return files;
}

export function fillBlocks(page: string, blocks: ReadonlyMap<string, string>): string {
  return page.replaceAll(
    /(<!-- generated: (.*?) -->).*?(<!-- end generated -->)/gs,
    (_, start: string, name: string, end: string) => {
      return `${start}\n\n${blocks.get(name) ?? 'No results have been recorded.'}\n\n${end}`;
    },
  );
}

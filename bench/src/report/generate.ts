/**
 * Generates the performance figures in the documentation from the recorded results. A page marks each generated block
 * with `<!-- generated: NAME -->` and `<!-- end generated -->`. The text outside of these markers is handwritten.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { reportOf } from './blocks.ts';
import { readResults, resultsFile } from './results.ts';

const root = join(import.meta.dirname, '../../..');
const pages = ['README.md', 'docs/operate/performance.md', 'bench/RESULTS.md'].map((page) => join(root, page));

/** Returns the content of each generated file by its absolute path. */
export function generatePerformanceFiles(): Map<string, string> {
  const { blocks, charts } = reportOf(readResults(resultsFile));
  const files = new Map(pages.map((page) => [page, fillBlocks(readFileSync(page, 'utf8'), blocks)]));
  for (const name of blocks.keys()) {
    if (![...files.values()].some((text) => text.includes(`<!-- generated: ${name} -->`)))
      throw new Error(`bench/RESULTS.md has no block for the results of ${name}: add a section for them`);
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

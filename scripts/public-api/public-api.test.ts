/**
 * Guards the public API of the published libraries. After an intended change, update the reports and review their diff:
 *
 *   npm run generate
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { published } from '../release/published.ts';
import { reportOf } from './report.ts';

const libraries = published.flatMap(({ name, directory, library }) =>
  library === undefined ? [] : { name, entry: join(import.meta.dirname, '../..', directory, library.types) },
);

describe.each(libraries)('$name', ({ name, entry }) => {
  test('the public API matches the checked-in report', async () => {
    await expect(reportOf(name, entry).text).toMatchFileSnapshot(`${basename(name)}.api.txt`);
  });

  test('every export and public member has a doc comment', () => {
    expect(reportOf(name, entry).undocumented).toEqual([]);
  });
});

const sample = `/** A file header, which does not document the class. */

export class Sample {
  #hidden = 1;
  /** @internal */
  internal(): void {}
  /** Documented. */
  run(options: Options): number {
    return this.#hidden;
  }
  readonly stop = (force: boolean): void => undefined;
}

interface Options {
  // A line comment.
  readonly limit?: number;
}
`;

test('a report omits implementation details and lists missing doc comments', () => {
  const directory = mkdtempSync(join(tmpdir(), 'public-api-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, 'src'));
  writeFileSync(join(directory, 'src/index.ts'), "export * from './sample.ts';");
  writeFileSync(join(directory, 'src/sample.ts'), sample);
  const { text, undocumented } = reportOf('sample', join(directory, 'src/index.ts'));
  expect(text.split('\n').filter((line) => /^[^#]/.test(line))).toEqual([
    'export class Sample',
    '  run(options: Options): number',
    '  readonly stop = (force: boolean): void',
    'interface Options',
    '  readonly limit?: number',
  ]);
  expect(undocumented).toEqual(['Sample', 'Sample.stop']);
});

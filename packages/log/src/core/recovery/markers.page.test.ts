import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { markerTable } from './markers.ts';

test('the design page has the table of markers', () => {
  const page = readFileSync(new URL('../../../../../docs/design/storage.md', import.meta.url), 'utf8');
  const rows = Object.values(markerTable).map(
    ({ name, meaning, written, removed }) => `| \`${name}\` | ${meaning} | ${written} | ${removed} |\n`,
  );
  expect(page).toContain(`|---|---|---|---|\n${rows.join('')}\n`);
});

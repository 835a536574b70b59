import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { compatibilityFile, compatibilityPage } from './compatibility.ts';

// To regenerate the page: node --conditions=source test/conformance/src/compatibility.ts
test('docs/start/compatibility.md matches the APIs that the listeners advertise', async () => {
  expect(readFileSync(compatibilityFile, 'utf8')).toBe(await compatibilityPage());
});

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { generateFiles } from './generate.ts';

test('the generated metadata types and codec are up to date with metadata.proto', async () => {
  for (const [path, content] of await generateFiles()) {
    expect(readFileSync(path, 'utf8'), `${path} is out of date: run "npm run generate"`).toBe(content);
  }
});

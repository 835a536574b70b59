/** `npm run generate`: regenerates the metadata record types and codec from packages/metadata/metadata.proto. */
import { writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import { generateFiles } from './generate.ts';

for (const [path, content] of await generateFiles()) {
  writeFileSync(path, content);
  console.log(`Wrote ${relative('.', path)}`);
}

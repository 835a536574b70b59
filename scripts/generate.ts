/**
 * `npm run generate`: regenerates the metadata record types and codec from packages/metadata/metadata.proto, and the
 * performance figures in the documentation from bench/results.
 */
import { writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import { generatePerformanceFiles } from '../bench/src/report/generate.ts';
import { generateFiles } from './metadata-codec/generate.ts';

for (const [path, content] of [...(await generateFiles()), ...generatePerformanceFiles()]) {
  writeFileSync(path, content);
  console.log(`Wrote ${relative('.', path)}`);
}

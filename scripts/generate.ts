/**
 * `npm run generate`: regenerates the metadata record types and codec from packages/metadata/metadata.proto, the
 * performance figures in the documentation from bench/results.json, the public API reports, the Grafana dashboards, the
 * Helm chart's copies of the dashboards and alerts, the serdes' copy of the built-in Protobuf types, and the
 * compatibility page.
 */
import { writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import { generatePerformanceFiles } from '../bench/src/report/generate.ts';
import { generateFiles } from './metadata-codec/generate.ts';
import { project, runSteps } from './test/steps.ts';

for (const [path, content] of [...(await generateFiles()), ...generatePerformanceFiles()]) {
  writeFileSync(path, content);
  console.log(`Wrote ${relative('.', path)}`);
}

// These files are test snapshots. The chart copies the dashboards, so it comes last.
for (const name of [
  'packages/registry/src/formats/protobuf/built-in-files',
  'test/conformance/src/protocol/compatibility',
  'scripts/public-api/public-api',
  'scripts/dashboards/dashboards',
  'scripts/dashboards/chart-files',
]) {
  const step = project({ kind: 'unit', patterns: [`${name}.test.ts`] }, '--update');
  const { failed } = await runSteps([{ ...step, name }]);
  if (failed.length > 0) process.exitCode = 1;
}

/**
 * `npm run release`: builds, packs and tries everything that would be published, and leaves the packages in release/
 * for `npm publish release/<file>`. Publishes nothing itself.
 */
import { spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { packAll } from './release/pack.ts';

const root = resolve(import.meta.dirname, '..');
console.log('Packing takes a minute.');
const files = await packAll(join(root, 'release'));
for (const [name, file] of files) {
  console.log(`${name}: ${relative(root, file)}, ${Math.round(statSync(file).size / 1024)} KiB`);
}
console.log(
  'They can be installed now. What follows tries them in an empty project, for some minutes: Ctrl-C skips it.',
);
const tests = ['run', '--config', 'vitest.conformance.config.ts', 'test/conformance/src/packages.conformance.ts'];
const { status } = spawnSync('node_modules/.bin/vitest', tests, { cwd: root, stdio: 'inherit' });
process.exitCode = status ?? 1;

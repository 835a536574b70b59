/**
 * `npm run release`: builds, packs and tests the published packages, and leaves the tarballs in release/. It does not
 * publish them; use `npm publish release/<file>` for that.
 */
import { spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { packAll } from './release/pack.ts';

const root = resolve(import.meta.dirname, '..');
console.log('Building the packages. This takes about a minute.');
const files = await packAll(join(root, 'release'));
for (const [name, file] of files) {
  console.log(`${name}: ${relative(root, file)}, ${Math.round(statSync(file).size / 1024)} KiB`);
}
console.log(
  'The packages are ready to install. Testing them in an empty project takes a few minutes; press Ctrl-C to ' +
    'skip it.',
);
const tests = ['run', '--config', 'vitest.conformance.config.ts', 'test/conformance/src/packages.conformance.ts'];
const { status } = spawnSync('node_modules/.bin/vitest', tests, { cwd: root, stdio: 'inherit' });
process.exitCode = status ?? 1;

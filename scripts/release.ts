/**
 * `npm run release`: builds and packs the published packages into release/, and checks their manifests. It does not
 * publish them. See RELEASING.md.
 */
import { statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { checkManifest } from './release/check-manifest.ts';
import { packAll } from './release/pack.ts';

const root = resolve(import.meta.dirname, '..');
console.log('Building the packages...');
for (const [name, file] of await packAll(join(root, 'release'))) {
  console.log(`${name}: ${relative(root, file)}, ${Math.round(statSync(file).size / 1024)} KiB`);
  for (const report of checkManifest(file)) {
    console.error(report);
    process.exitCode = 1;
  }
}

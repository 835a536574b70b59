// Publishes the tarballs in a directory to the registry that npm is configured to use:
//
//   node scripts/release/publish.mjs <directory>
//
// It skips the versions that the registry already has, so it can run again after a failure. It imports only built-in
// modules, so that no dependency runs with the permission to publish.
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';

const cwd = process.argv[2];
const tarballs = cwd === undefined ? [] : readdirSync(cwd).filter((file) => file.endsWith('.tgz'));
if (tarballs.length === 0) {
  console.error('Expected a directory with the tarballs that "npm run release" builds.');
  process.exit(2);
}

// On Windows, npm is a batch file, which needs a shell.
const npm = (args, stdio) => spawnSync(`npm ${args}`, { cwd, stdio, shell: true, encoding: 'utf8' });

for (const tarball of tarballs) {
  const manifest = execFileSync('tar', ['-xOzf', tarball, 'package/package.json'], { cwd, encoding: 'utf8' });
  const { name, version } = JSON.parse(manifest);
  const isPublished = npm(`view "${name}@${version}" version`, 'pipe').stdout.trim() === version;
  if (isPublished) console.log(`${name}@${version} is already published`);
  else if (npm(`publish "./${tarball}"`, 'inherit').status !== 0) process.exit(1);
}

/**
 * `npm run build`: compiles the sources.
 *
 *   dist/ of every package    JavaScript and declarations, one file per source file (tsc)
 *   packages/cli/dist/bundle  the bundled `tidelog` command (bundle.ts)
 *
 * The build is reproducible: no output contains a timestamp, an absolute path or a random name. `npm run build --
 * --bundle [directory]` builds only the command.
 */
import { cpSync, globSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { spawnSync } from 'cross-spawn';
import { bundleCommand } from './bundle.ts';
import { buildConsole } from './console.ts';

const root = resolve(import.meta.dirname, '..');
const staging = join(root, '.cache/build');
const bundleOnly = process.argv.indexOf('--bundle');
const bundle = resolve(root, (bundleOnly > 0 && process.argv[bundleOnly + 1]) || 'packages/cli/dist/bundle');

const startedAt = performance.now();
const typesAreRight = bundleOnly > 0 || emitPackages();
if (bundleOnly < 0) await buildConsole(join(root, 'packages/console/dist/page'));
await bundleCommand(bundle);
console.log(`built in ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
process.exitCode = typesAreRight ? 0 : 1;

/** Replaces every package's dist/ completely, so that no output of a deleted source file remains. */
function emitPackages(): boolean {
  rmSync(staging, { recursive: true, force: true });
  const result = spawnSync(join(root, 'node_modules/.bin/tsc'), ['-p', 'tsconfig.build.json', '--outDir', staging], {
    cwd: root,
    stdio: 'inherit',
  });
  for (const name of readdirSync(staging)) {
    const dist = join(root, 'packages', name, 'dist');
    rmSync(dist, { recursive: true, force: true });
    renameSync(join(staging, name, 'src'), dist);
    copyDeclarations(join(root, 'packages', name, 'src'), dist);
  }
  rmSync(staging, { recursive: true, force: true });
  return result.status === 0;
}

/** Copies handwritten .d.ts files to dist/. tsc does not copy them, but its output refers to them. */
function copyDeclarations(source: string, dist: string): void {
  for (const file of globSync('**/*.d.ts', { cwd: source }).sort()) {
    mkdirSync(dirname(join(dist, file)), { recursive: true });
    cpSync(join(source, file), join(dist, file));
  }
}

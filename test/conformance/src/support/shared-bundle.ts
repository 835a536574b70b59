/** Global setup for the conformance and long tests. Builds the bundle from which they start nodes and CLI commands. */
import { join } from 'node:path';
import { repositoryRoot } from '@tidelog/harness';
import { runProgram } from './run-program.ts';

export async function setup(): Promise<void> {
  // The bundle must be inside the CLI package, from which it resolves the native libraries.
  const bundle = join(repositoryRoot, 'packages/cli/.cache/conformance');
  const args = ['--conditions=source', 'scripts/build.ts', '--bundle', bundle];
  await runProgram({ program: process.execPath, args, cwd: repositoryRoot });
  process.env['TIDELOG_TEST_BUNDLE'] = bundle;
}

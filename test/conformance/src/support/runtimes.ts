/** Runs programs and tests on the JavaScript runtimes that the published libraries support. */
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { toolPath } from '@tidelog/harness';
import { runProgram } from './run-program.ts';

export type Runtime = 'node' | 'bun' | 'deno';

interface RunOptions {
  readonly args?: readonly string[];
  /** The permissions that Deno grants. The other runtimes allow everything. */
  readonly permissions?: readonly ('env' | 'net' | 'read')[];
}

/** Runs a program and returns its standard output. Rejects with its standard error if it fails. */
export function runFile(runtime: Runtime, file: string, { args = [], permissions = [] }: RunOptions): Promise<string> {
  const flags = runtime === 'deno' ? ['run', ...permissions.map((name) => `--allow-${name}`)] : [];
  return run(runtime, dirname(file), [...flags, file, ...args]);
}

/** Runs a file with the runtime's own test runner, and returns the number of tests. Rejects if one of them fails. */
export async function runTestFile(runtime: 'bun' | 'deno', file: string): Promise<number> {
  const report = `${file}.${runtime}.xml`;
  const flags = {
    // The timeout only catches hangs.
    bun: ['--timeout=300000', '--reporter=junit', `--reporter-outfile=${report}`],
    // Deno's type check takes longer than the tests.
    deno: ['-A', '--no-check', `--junit-path=${report}`],
  };
  await run(runtime, dirname(file), ['test', ...flags[runtime], file]);
  return readFileSync(report, 'utf8').match(/<testcase /g)?.length ?? 0;
}

function run(runtime: Runtime, cwd: string, args: readonly string[]): Promise<string> {
  // Keep the runtimes from sending crash reports, checking for updates and writing to the user's home directory.
  const environment = {
    DO_NOT_TRACK: '1',
    DENO_NO_UPDATE_CHECK: '1',
    DENO_DIR: `${cwd}/.deno`,
    BUN_RUNTIME_TRANSPILER_CACHE_PATH: `${cwd}/.bun`,
    NO_COLOR: '1',
  };
  return runProgram({ program: runtime === 'node' ? process.execPath : toolPath(runtime), args, cwd, environment });
}

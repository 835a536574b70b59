/** Runs an external program to completion and returns its output. Throws with the output if the program fails. */
import { spawn } from 'node:child_process';
import { createWriteStream, openSync } from 'node:fs';
import { Readable } from 'node:stream';
import { waitTimeoutMs } from './timeouts.ts';

export interface Run {
  readonly program: string;
  readonly args: readonly string[];
  /** Path of a file to use as standard input. */
  readonly stdin?: string;
  /** Data to stream to standard input. */
  readonly input?: AsyncIterable<Buffer>;
  /** Path of a file for standard output. By default, the output is returned as a string. */
  readonly stdout?: string;
  /** Path of a file for standard error. By default, its tail is included in the error on failure. */
  readonly stderr?: string;
  /** True to ignore a nonzero exit code. */
  readonly mayFail?: boolean;
  readonly timeoutMs?: number;
  readonly cwd?: string;
  readonly environment?: Readonly<Record<string, string>>;
}

export async function runProgram(run: Run): Promise<string> {
  const { program, args, stdin, input, stdout, stderr, timeoutMs = waitTimeoutMs, environment = {} } = run;
  const child = spawn(program, args, {
    stdio: [standardInputOf(input, stdin), 'pipe', stderr === undefined ? 'pipe' : openSync(stderr, 'w')],
    env: { ...process.env, ...environment },
    cwd: run.cwd,
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
  });
  // Ignore write errors if the program exits before reading all input. The exit code shows whether it failed.
  if (input !== undefined && child.stdin !== null) Readable.from(input).pipe(child.stdin.on('error', () => undefined));
  let text = '';
  let errors = '';
  if (stdout === undefined) child.stdout?.on('data', (chunk: Buffer) => (text += chunk.toString('utf8')));
  const file = stdout === undefined ? undefined : child.stdout?.pipe(createWriteStream(stdout));
  const written = file === undefined ? undefined : new Promise((done) => void file.once('close', done));
  child.stderr?.on('data', (chunk: Buffer) => (errors = (errors + chunk.toString('utf8')).slice(-4000)));
  const code = await new Promise<number | null>((done) => void child.once('close', (status) => done(status)));
  await written;
  if (code !== 0 && run.mayFail !== true)
    throw new Error(`${program} ${args.join(' ')} exited with code ${code}:\n${errors}\n${text.slice(-2000)}`);
  return text;
}

function standardInputOf(input: unknown, stdin: string | undefined): 'pipe' | 'ignore' | number {
  if (input !== undefined) return 'pipe';
  return stdin === undefined ? 'ignore' : openSync(stdin, 'r');
}

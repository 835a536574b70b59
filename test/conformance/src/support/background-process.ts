import { spawn, type ChildProcess } from 'node:child_process';
import type { Run } from './run-program.ts';

/** A program whose output and exit code a test checks. Disposing of it kills the process. */
export class BackgroundProcess implements Disposable {
  /** Resolves with the exit code, or with null after a signal. */
  readonly exited: Promise<number | null>;
  readonly #child: ChildProcess;
  #output = '';

  constructor({ program, args, cwd, environment }: Pick<Run, 'program' | 'args' | 'cwd' | 'environment'>) {
    const env = { ...process.env, ...environment };
    const child = spawn(program, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (this.#output += String(text)));
    this.exited = new Promise((resolve) => void child.once('close', resolve));
    this.#child = child;
  }

  /** The standard output and standard error so far. */
  get output(): string {
    return this.#output;
  }

  kill(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  [Symbol.dispose](): void {
    this.kill('SIGKILL');
  }
}

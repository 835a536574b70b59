/** Runs shell commands in the background until Ctrl-C, as a user does in a terminal. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { must } from '@tidelog/base';
import { expect, vi } from 'vitest';
import type { ShellOptions } from './documented-commands.ts';
import { pollOptions } from './timeouts.ts';

export class Terminal implements AsyncDisposable {
  readonly #shell: ChildProcess;
  readonly #closed: Promise<unknown>;
  #isRunning = true;
  #output = '';

  constructor(commands: string, { cwd, environment }: Pick<ShellOptions, 'cwd' | 'environment'>) {
    const env = { ...process.env, ...environment };
    this.#shell = spawn('bash', ['-ec', commands], { cwd, env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [this.#shell.stdout, this.#shell.stderr])
      stream?.on('data', (text) => (this.#output += String(text)));
    this.#closed = once(this.#shell, 'close').finally(() => (this.#isRunning = false));
  }

  get output(): string {
    return this.#output;
  }

  /** Waits until the output contains `text`. Throws if the commands end first. */
  async waitFor(text: string): Promise<void> {
    await vi.waitFor(() => this.#isRunning && expect(this.#output).toContain(text), pollOptions);
    expect(this.#output).toContain(text);
  }

  /** Sends SIGINT to the process group, and waits until its processes have exited. */
  async pressCtrlC(): Promise<void> {
    if (this.#isRunning) process.kill(-must(this.#shell.pid), 'SIGINT');
    await this.#closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.pressCtrlC();
  }
}

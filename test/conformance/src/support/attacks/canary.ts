/** Starts the well-behaved client in canary-main.ts and collects its report. */
import { spawn, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

export interface CanaryReport {
  readonly rounds: number;
  readonly records: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
  readonly failures: readonly string[];
}

export class Canary {
  readonly #child: ChildProcess;
  #output = '';

  constructor(port: number, topic = 'canary') {
    const main = join(import.meta.dirname, 'canary-main.ts');
    this.#child = spawn(process.execPath, ['--conditions=source', main, String(port), topic], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    this.#child.stdout?.on('data', (chunk: Buffer) => (this.#output += chunk.toString()));
  }

  /** Resolves when the canary has completed its first round or has exited. */
  async served(): Promise<void> {
    while (this.#output === '' && this.#child.exitCode === null) await sleep(10);
  }

  /** Stops the canary and returns its report. */
  async end(): Promise<CanaryReport> {
    const closed = new Promise((done) => void this.#child.once('close', done));
    this.#child.stdin?.end();
    if (this.#child.exitCode === null) await closed;
    const report = this.#output.split('\n').find((line) => line.startsWith('{'));
    if (report === undefined) throw new Error('the canary exited without a report');
    return JSON.parse(report) as CanaryReport;
  }
}

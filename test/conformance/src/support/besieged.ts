/**
 * A broker process for attack tests, with a well-behaved canary client that runs continuously. The final verification
 * checks that the process is still running, the canary received only correct responses, the log contains no bugs or
 * control characters, and no unexpected files were created. With --all, it also checks memory growth and event loop
 * stalls.
 */
import type { NodeProcess, ProcessCluster } from '@tidelog/harness';
import { expect } from 'vitest';
import { Neighbor } from './neighbor.ts';
import { RawClient } from './raw-client.ts';
import { isAll } from './scale.ts';
import { startCluster } from './start-cluster.ts';
import { forgetPeak, longestTurnMs, peakMebibytes, strangeFiles, suspiciousLines } from './watch.ts';

/** Limit on the CPU time of one event loop iteration. */
const turnMaxMs = 1000;

export interface Judgement {
  /** Limit on the growth of peak resident memory since startup. */
  readonly growthMebibytes: number;
  /** Matches the log errors that the test provokes deliberately. */
  readonly expectedErrors?: RegExp;
}

export class Besieged {
  readonly cluster: ProcessCluster;
  readonly node: NodeProcess;
  readonly neighbor: Neighbor;
  readonly #pid: number;
  #restingMebibytes = 0;
  #servedAt = 0;

  private constructor(cluster: ProcessCluster) {
    this.cluster = cluster;
    this.node = cluster.node(1);
    this.neighbor = new Neighbor(this.node.port);
    this.#pid = this.node.pid;
  }

  static async start(settings: Readonly<Record<string, string | number>> = {}): Promise<Besieged> {
    const besieged = new Besieged(await startCluster({ brokers: 1, settings, probe: true }));
    await besieged.neighbor.served();
    besieged.#servedAt = Date.now();
    forgetPeak(besieged.#pid);
    besieged.#restingMebibytes = peakMebibytes(besieged.#pid);
    return besieged;
  }

  connect(options: { readonly keep?: boolean } = {}): RawClient {
    return new RawClient(this.node.port, options);
  }

  growthMebibytes(): number {
    return peakMebibytes(this.#pid) - this.#restingMebibytes;
  }

  /** Stops the broker and the canary, and asserts that the attacks did no harm. */
  async judge({ growthMebibytes, expectedErrors = /^$/ }: Judgement): Promise<void> {
    const growth = this.growthMebibytes();
    const report = await this.neighbor.end();
    const figures = `${report.rounds} rounds, p50 ${report.p50Ms} ms, p99 ${report.p99Ms} ms, max ${report.maxMs} ms`;
    const turnMs = longestTurnMs(this.node.output(), this.#servedAt);
    console.log(
      `canary: ${figures}; peak memory grew by ${Math.round(growth)} MiB; longest event loop iteration ${turnMs} ms`,
    );
    const lines = suspiciousLines(this.node.output()).filter((line) => !expectedErrors.test(line));
    const strange = strangeFiles(this.node);
    const alive = this.node.isRunning;
    await this.cluster[Symbol.asyncDispose]();
    expect(alive).toBe(true);
    expect(report.failures).toEqual([]);
    expect(report.rounds).toBeGreaterThan(0);
    expect(lines).toEqual([]);
    expect(strange).toEqual([]);
    // Garbage collection and the work per iteration depend on the machine's load, so CI skips these checks.
    if (!isAll) return;
    expect(growth).toBeLessThan(growthMebibytes);
    expect(turnMs).toBeLessThan(turnMaxMs);
  }
}

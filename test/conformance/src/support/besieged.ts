/**
 * One real broker with a well-behaved client beside it that works all the time, and the judgement at the end: the same
 * process lives, the neighbor saw nothing but right answers, the log tells of no bug and fools no terminal, and
 * nothing was written outside of the data directory; with --all also that memory and the turns of the loop are bounded.
 */
import type { NodeProcess, ProcessCluster } from '@tidelog/harness';
import { expect } from 'vitest';
import { Neighbor } from './neighbor.ts';
import { RawClient } from './raw-client.ts';
import { isAll } from './scale.ts';
import { startCluster } from './start-cluster.ts';
import { forgetPeak, longestTurnMs, peakMebibytes, strangeFiles, suspiciousLines } from './watch.ts';

/** Of processor time. */
const turnMaxMs = 1000;

export interface Judgement {
  /** The most that the process may come to take above what it took at the start. */
  readonly growthMebibytes: number;
  /** Complaints of the log that the test provokes on purpose. */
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

  /** Judges and ends the broker. */
  async judge({ growthMebibytes, expectedErrors = /^$/ }: Judgement): Promise<void> {
    const growth = this.growthMebibytes();
    const report = await this.neighbor.end();
    const figures = `${report.rounds} rounds, p50 ${report.p50Ms} ms, p99 ${report.p99Ms} ms, max ${report.maxMs} ms`;
    const turnMs = longestTurnMs(this.node.output(), this.#servedAt);
    console.log(`neighbor: ${figures}; peak memory grew by ${Math.round(growth)} MiB; longest turn ${turnMs} ms`);
    const lines = suspiciousLines(this.node.output()).filter((line) => !expectedErrors.test(line));
    const strange = strangeFiles(this.node);
    const alive = this.node.isRunning;
    await this.cluster[Symbol.asyncDispose]();
    expect(alive).toBe(true);
    expect(report.failures).toEqual([]);
    expect(report.rounds).toBeGreaterThan(0);
    expect(lines).toEqual([]);
    expect(strange).toEqual([]);
    // How much V8 leaves uncollected, and how much comes together in one turn, is also a matter of what else runs.
    if (!isAll) return;
    expect(growth).toBeLessThan(growthMebibytes);
    expect(turnMs).toBeLessThan(turnMaxMs);
  }
}

/**
 * A broker process for attack tests, with a well-behaved canary client that runs continuously. The final verification
 * checks that the process is still running, the canary received only correct responses, the log contains no bugs or
 * control characters, and no unexpected files were created. With --all, it also checks memory growth and event loop
 * stalls.
 */
import type { NodeProcess, ProcessCluster } from '@tidelog/harness';
import { expect } from 'vitest';
import { resetPeak, longestIterationMs, peakMebibytes, unexpectedFiles, suspiciousLines } from '../broker-health.ts';
import { Canary } from './canary.ts';
import { RawClient } from '../raw-client.ts';
import { isAll } from '../scale.ts';
import { startCluster } from '../start-cluster.ts';

/** The memory and event loop checks read Linux's /proc. They depend on the machine's load, so CI cannot run them. */
const checksResources = isAll && process.platform === 'linux';

/** Limit on the CPU time of one event loop iteration. */
const iterationMaxMs = 1000;

export interface Expectations {
  /** Limit on the growth of peak resident memory since startup. */
  readonly growthMebibytes: number;
  /** Matches the log errors that the test provokes deliberately. */
  readonly expectedErrors?: RegExp;
}

export class AttackTarget {
  readonly cluster: ProcessCluster;
  readonly node: NodeProcess;
  readonly canary: Canary;
  readonly #pid: number;
  #initialMebibytes = 0;
  #servedAt = 0;

  private constructor(cluster: ProcessCluster) {
    this.cluster = cluster;
    this.node = cluster.node(1);
    this.canary = new Canary(this.node.port);
    this.#pid = this.node.pid;
  }

  static async start(settings: Readonly<Record<string, string | number>> = {}): Promise<AttackTarget> {
    const broker = new AttackTarget(await startCluster({ brokers: 1, settings, probe: true }));
    await broker.canary.served();
    broker.#servedAt = Date.now();
    if (checksResources) {
      resetPeak(broker.#pid);
      broker.#initialMebibytes = peakMebibytes(broker.#pid);
    }
    return broker;
  }

  connect(options: { readonly keep?: boolean } = {}): RawClient {
    return new RawClient(this.node.port, options);
  }

  /** Stops the broker and the canary, and asserts that the attacks did no harm. */
  async verify({ growthMebibytes, expectedErrors = /^$/ }: Expectations): Promise<void> {
    const growth = checksResources ? peakMebibytes(this.#pid) - this.#initialMebibytes : 0;
    const report = await this.canary.end();
    const iterationMs = longestIterationMs(this.node.output(), this.#servedAt);
    const lines = suspiciousLines(this.node.output()).filter((line) => !expectedErrors.test(line));
    const unexpected = unexpectedFiles(this.node);
    const alive = this.node.isRunning;
    await this.cluster[Symbol.asyncDispose]();
    expect(alive).toBe(true);
    expect(report.failures).toEqual([]);
    expect(report.rounds).toBeGreaterThan(0);
    expect(lines).toEqual([]);
    expect(unexpected).toEqual([]);
    if (!checksResources) return;
    const summary = `${report.rounds} rounds, p50 ${report.p50Ms} ms, p99 ${report.p99Ms} ms, max ${report.maxMs} ms`;
    console.log(
      `canary: ${summary}; peak memory grew by ${Math.round(growth)} MiB; longest iteration ${iterationMs} ms`,
    );
    expect(growth).toBeLessThan(growthMebibytes);
    expect(iterationMs).toBeLessThan(iterationMaxMs);
  }
}

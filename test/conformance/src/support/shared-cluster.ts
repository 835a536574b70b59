/**
 * Global setup for the conformance tests. Starts a shared three-broker cluster. A
 * test that kills, stops or reconfigures brokers must start its own cluster.
 */
import type { TestProject } from 'vitest/node';
import { suspiciousLines } from './broker-health.ts';
import { startCluster } from './start-cluster.ts';

declare module 'vitest' {
  export interface ProvidedContext {
    /** The bootstrap servers of the shared cluster. */
    readonly bootstrap: string;
  }
}

export async function setup(project: TestProject): Promise<() => Promise<void>> {
  const cluster = await startCluster({ brokers: 3, settings: { 'min.insync.replicas': 2 } });
  project.provide('bootstrap', cluster.bootstrap);
  return async () => {
    const lines = cluster.nodes.flatMap((node) => suspiciousLines(node.output()));
    const ended = cluster.nodes.filter((node) => !node.isRunning).map(({ nodeId }) => nodeId);
    await cluster[Symbol.asyncDispose]();
    if (lines.length === 0 && ended.length === 0) return;
    throw new Error(
      `the shared cluster failed (exited nodes: [${ended.join()}]); suspicious log ` +
        `lines:\n${lines.slice(0, 20).join('\n')}`,
    );
  };
}

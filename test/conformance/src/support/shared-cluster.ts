/**
 * What stands before the first scenario: the programs that they drive, installed once, and three brokers for every
 * scenario that leaves them as they are. One that kills, stops or reconfigures brokers starts its own.
 */
import { findKafka, findKcat } from '@tidelog/harness';
import type { TestProject } from 'vitest/node';
import { startCluster } from './start-cluster.ts';
import { suspiciousLines } from './watch.ts';

declare module 'vitest' {
  export interface ProvidedContext {
    /** The bootstrap servers of the shared cluster. */
    readonly bootstrap: string;
  }
}

export async function setup(project: TestProject): Promise<() => Promise<void>> {
  for (const one of [findKcat(), findKafka()]) if (typeof one !== 'string') console.log(one.missing);
  const cluster = await startCluster({ brokers: 3, settings: { 'min.insync.replicas': 2 } });
  project.provide('bootstrap', cluster.bootstrap);
  return async () => {
    const lines = cluster.nodes.flatMap((node) => suspiciousLines(node.output()));
    const ended = cluster.nodes.filter((node) => !node.isRunning).map(({ nodeId }) => nodeId);
    await cluster[Symbol.asyncDispose]();
    if (lines.length === 0 && ended.length === 0) return;
    throw new Error(`the shared cluster: nodes ${ended.join()} ended; its log says\n${lines.slice(0, 20).join('\n')}`);
  };
}

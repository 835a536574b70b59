/** Child process that reports the duration of its first `createCluster` call, excluding imports, and exits. */
import { createCluster } from '@tidelog/testing';

export interface CreateClusterResult {
  readonly tookMs: number;
}

const from = performance.now();
const cluster = await createCluster({ brokers: 3 });
const result: CreateClusterResult = { tookMs: performance.now() - from };
await cluster[Symbol.asyncDispose]();
process.send?.(result);
process.disconnect?.();

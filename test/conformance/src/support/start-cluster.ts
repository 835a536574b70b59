import { resolve } from 'node:path';
import { ProcessCluster, tidelogCheckout, type ProcessClusterOptions } from '@tidelog/harness';

interface StartOptions extends ProcessClusterOptions {
  readonly brokers: number;
  /** Loads broker-probe.ts into each broker, which reports event loop stalls and retained memory. */
  readonly probe?: boolean;
  /** The heap limit of each broker. By default, Node.js chooses it. */
  readonly heapMebibytes?: number;
}

/** Starts Tidelog processes with the default settings of the conformance tests. */
export function startCluster({
  probe = false,
  heapMebibytes,
  settings,
  ...options
}: StartOptions): Promise<ProcessCluster> {
  const replicas = Math.min(3, options.brokers);
  const nodeFlags = probe ? ['--import', resolve(import.meta.dirname, 'broker-probe.ts')] : [];
  if (heapMebibytes !== undefined) nodeFlags.push(`--max-old-space-size=${heapMebibytes}`);
  return ProcessCluster.start({
    runtime: tidelogCheckout(nodeFlags),
    ...options,
    settings: {
      'offsets.topic.replication.factor': replicas,
      'default.replication.factor': replicas,
      'min.insync.replicas': 1,
      'group.initial.rebalance.delay.ms': 0,
      ...settings,
    },
  });
}

/** Gives each log directory and the metadata log their own share of the thread pool, and exports their metrics. */
import type { Disk, IsolatedDisk, Metrics } from '@tidelog/base';
import type { NodeConfig } from '../config/node-config.ts';
import { metadataDirOf } from '../recovery/offline-storage.ts';

const labels = ['directory'];

/** Returns the measurements by directory. The map is empty if the disk does not use the thread pool. */
export function isolateDisks(disk: Disk, metrics: Metrics, config: NodeConfig): ReadonlyMap<string, IsolatedDisk> {
  const disks = new Map<string, IsolatedDisk>();
  const latencyHelp = 'Duration of asynchronous disk operations in milliseconds, excluding their wait for a thread.';
  for (const directory of new Set([...config.logDirs, config.metadataLogDir, metadataDirOf(config)])) {
    const latency = metrics.histogram({ name: 'tidelog_disk_operation_ms', help: latencyHelp, labels }, { directory });
    const sharesSyncs = config.logDirs.includes(directory);
    const isolated = disk.isolate?.(directory, { onCompleted: (ms) => latency.observe(ms), sharesSyncs });
    if (isolated !== undefined) disks.set(directory, isolated);
  }
  const expose = (name: string, help: string, read: (one: IsolatedDisk) => number): void =>
    metrics.gaugeOf({ name, help, labels }, () => Array.from(disks, ([directory, one]) => [{ directory }, read(one)]));
  expose(
    'tidelog_disk_oldest_operation_seconds',
    'How long the oldest unfinished disk operation has been running, or 0 if there is none.',
    (one) => one.oldestOperationMs() / 1000,
  );
  expose('tidelog_disk_pending_operations', 'Disk operations that are running or waiting for a thread.', (one) =>
    one.pendingOperations(),
  );
  return disks;
}

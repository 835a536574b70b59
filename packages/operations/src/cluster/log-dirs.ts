/** Reads disk usage and log sizes from the brokers that respond in time. */
import { partitionName, settle, type Admin, type LogDirDescription } from '@tidelog/client';
import type { LogDirectory } from '../views/cluster.ts';

export interface BrokerDisk {
  /** The total size of the broker's logs. */
  readonly bytes: number;
  /** The fullest volume of the broker's log directories, or undefined if the broker does not report volume sizes. */
  readonly disk:
    | { readonly totalBytes: number; readonly usableBytes: number; readonly isNearlyFull: boolean }
    | undefined;
  /** True if all of the broker's log directories are cordoned, so that it gets no new replicas. */
  readonly isCordoned: boolean;
  /** Log sizes in bytes, by partition name. */
  readonly sizes: ReadonlyMap<string, number>;
}

const largestLogsShown = 5;
/**
 * A cordoned directory counts as nearly full if its fraction of free space is below this value. If it has more free
 * space, it was cordoned by an operator and not because of low disk space.
 */
const nearlyFullFraction = 0.1;
const timeoutMs = 2000;

/** Concurrent callers share one request, because the responses are large on a cluster with many partitions. */
const inFlight = new WeakMap<Admin, Promise<Map<number, BrokerDisk>>>();

/** Returns the disk usage by broker ID. Brokers that do not respond in time are omitted. */
export function readLogDirs(admin: Admin): Promise<ReadonlyMap<number, BrokerDisk>> {
  const request =
    inFlight.get(admin) ??
    describeAvailable(admin)
      .then((brokers) => new Map(brokers.map(([nodeId, directories]) => [nodeId, brokerDiskOf(directories)])))
      .finally(() => inFlight.delete(admin));
  inFlight.set(admin, request);
  return request;
}

function brokerDiskOf(directories: readonly LogDirDescription[]): BrokerDisk {
  const online = directories.filter(({ error }) => error === null);
  const logs = online.flatMap(({ replicas }) => replicas);
  const volumes = online.flatMap(({ totalBytes, usableBytes, isCordoned }) => {
    if (!totalBytes || usableBytes === null) return [];
    return [{ totalBytes, usableBytes, isNearlyFull: isCordoned && usableBytes / totalBytes < nearlyFullFraction }];
  });
  return {
    bytes: logs.reduce((sum, { bytes }) => sum + bytes, 0),
    disk: volumes.toSorted((a, b) => a.usableBytes / a.totalBytes - b.usableBytes / b.totalBytes)[0],
    isCordoned: directories.length > 0 && directories.every(({ isCordoned }) => isCordoned),
    sizes: new Map(logs.map((log) => [partitionName(log), log.bytes])),
  };
}

/** Returns the log directories of the brokers that respond in time, sorted by broker ID and path. */
export async function readDirectories(admin: Admin): Promise<LogDirectory[]> {
  const found = (await describeAvailable(admin)).flatMap(([nodeId, directories]) =>
    directories.map(({ path, error, totalBytes, usableBytes, replicas }): LogDirectory => {
      const largest = replicas.toSorted((a, b) => b.bytes - a.bytes).slice(0, largestLogsShown);
      return {
        nodeId,
        path,
        error: error?.code,
        partitions: replicas.length,
        bytes: replicas.reduce((sum, { bytes }) => sum + bytes, 0),
        totalBytes: totalBytes ?? undefined,
        usableBytes: usableBytes ?? undefined,
        largest: largest.map(({ topic, partition, bytes }) => ({ topic, partition, bytes })),
      };
    }),
  );
  return found.toSorted((a, b) => a.nodeId - b.nodeId || (a.path < b.path ? -1 : 1));
}

async function describeAvailable(admin: Admin): Promise<[number, LogDirDescription[]][]> {
  // List the brokers in a separate call, so that it gets the default timeout. It may need to retry for longer than the
  // short timeout of the DescribeLogDirs call allows.
  const brokers = (await admin.describeCluster()).brokers.map(({ nodeId }) => nodeId);
  const { results } = await settle(admin.describeLogDirs({ brokers, timeoutMs, retry: false }));
  return Object.entries(results).map(([nodeId, directories]) => [Number(nodeId), directories]);
}

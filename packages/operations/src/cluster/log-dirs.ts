/** What is on the disks of the brokers that answer. */
import { routeTo, type Cluster } from '@tidelog/client';
import { DescribeLogDirs, ErrorCode, errorName, type ResponseOf } from '@tidelog/protocol';
import type { LogDirectory } from '../views/cluster.ts';
import { nameOf } from './offsets.ts';

export interface BrokerDisk {
  readonly bytes: number;
  readonly disk:
    | { readonly totalBytes: number; readonly usableBytes: number; readonly isNearlyFull: boolean }
    | undefined;
  /** None of its directories takes new replicas. */
  readonly isCordoned: boolean;
  /** Of each partition's log, by its name. */
  readonly sizes: ReadonlyMap<string, number>;
}

type Directory = ResponseOf<typeof DescribeLogDirs>['results'][number];

const shownLogs = 5;
/** A cordoned directory with more than this share free was cordoned by an operator, not for want of room. */
const littleRoom = 0.1;

/** A page asks for several things at once that need it, and with many partitions it is a long answer. */
const underWay = new WeakMap<Cluster, Promise<Map<number, BrokerDisk>>>();

/** By broker; one that does not answer in time is not in it. Whoever asks meanwhile gets the same answer. */
export function readLogDirs(cluster: Cluster): Promise<ReadonlyMap<number, BrokerDisk>> {
  const asked = underWay.get(cluster) ?? askDisks(cluster).finally(() => underWay.delete(cluster));
  underWay.set(cluster, asked);
  return asked;
}

async function askDisks(cluster: Cluster): Promise<Map<number, BrokerDisk>> {
  if (cluster.metadata.image.brokers.size === 0) await cluster.metadata.refresh([]);
  const found = new Map<number, BrokerDisk>();
  for (const [nodeId, all] of await askAll(cluster)) {
    const directories = all.filter(({ errorCode }) => errorCode === ErrorCode.NONE);
    const sizes = new Map<string, number>();
    let bytes = 0;
    for (const { name, partitions } of directories.flatMap(({ topics }) => topics)) {
      for (const { partitionIndex: partition, partitionSize } of partitions) {
        sizes.set(nameOf({ topic: name, partition }), partitionSize);
        bytes += partitionSize;
      }
    }
    // Several directories may be on one disk; the fullest one is the one to know about.
    const [fullest] = directories
      .filter(({ totalBytes }) => totalBytes > 0)
      .toSorted((a, b) => a.usableBytes / a.totalBytes - b.usableBytes / b.totalBytes);
    const disk = fullest && diskOf(fullest);
    const isCordoned = all.length > 0 && all.every((directory) => directory.isCordoned);
    found.set(nodeId, { bytes, disk, isCordoned, sizes });
  }
  return found;
}

function diskOf({ totalBytes, usableBytes, isCordoned }: Directory): NonNullable<BrokerDisk['disk']> {
  return { totalBytes, usableBytes, isNearlyFull: isCordoned && usableBytes / totalBytes < littleRoom };
}

export async function readDirectories(cluster: Cluster): Promise<LogDirectory[]> {
  await cluster.metadata.refresh([]);
  const found = Array.from(await askAll(cluster), ([nodeId, directories]) =>
    directories.map((directory): LogDirectory => {
      const { logDir: path, errorCode, totalBytes, usableBytes, topics } = directory;
      const logs = topics.flatMap(({ name: topic, partitions }) =>
        partitions.map(({ partitionIndex: partition, partitionSize: bytes }) => ({ topic, partition, bytes })),
      );
      return {
        nodeId,
        path,
        error: errorCode === ErrorCode.NONE ? undefined : errorName(errorCode),
        partitions: logs.length,
        bytes: logs.reduce((sum, { bytes }) => sum + bytes, 0),
        totalBytes: totalBytes < 0 ? undefined : totalBytes,
        usableBytes: usableBytes < 0 ? undefined : usableBytes,
        largest: logs.toSorted((a, b) => b.bytes - a.bytes).slice(0, shownLogs),
      };
    }),
  );
  return found.flat().toSorted((a, b) => a.nodeId - b.nodeId || (a.path < b.path ? -1 : 1));
}

async function askAll(cluster: Cluster): Promise<Map<number, readonly Directory[]>> {
  const found = new Map<number, readonly Directory[]>();
  const asked = Array.from(cluster.metadata.image.brokers.keys(), async (nodeId) => {
    const options = { requestTimeoutMs: 2000 };
    const answer = await cluster.requestOnce(routeTo.broker(nodeId), DescribeLogDirs, { topics: null }, options);
    found.set(nodeId, answer.results);
  });
  await Promise.allSettled(asked);
  return found;
}

/** The part of a heartbeat from which the controller's balancer learns the disk usage and the log sizes. */
import type { LogStore } from '@tidelog/log';
import type { BrokerHeartbeat, RequestOf } from '@tidelog/protocol';

export type StorageReport = Pick<RequestOf<typeof BrokerHeartbeat>, 'logDirs' | 'logSizes'>;

/** Smaller logs count as empty. */
const minReportedBytes = 16_384;
/** Keeps the heartbeat well below socket.request.max.elements. */
const maxReportedLogs = 20_000;

export function storageReportOf(store: LogStore, { withLogSizes }: { readonly withLogSizes: boolean }): StorageReport {
  const measured = store.logDirs.forReplicas.filter(
    ({ offline, freeSpace }) => offline === undefined && freeSpace.space.total > 0,
  );
  const logDirs = measured.map(({ directoryId, freeSpace, deletedBytes }) => {
    const { total, usable, id = directoryId } = freeSpace.space;
    return { directoryId, volume: id, totalBytes: total, usedBytes: total - usable, deletedBytes };
  });
  if (!withLogSizes) return { logDirs, logSizes: null };
  const logSizes = [...store.logs()]
    .filter(({ sizeInBytes }) => sizeInBytes >= minReportedBytes)
    .map(({ topicId, partition, directoryId, sizeInBytes }) => ({
      topicId,
      partition,
      directoryId,
      bytes: sizeInBytes,
    }));
  if (logSizes.length > maxReportedLogs) logSizes.sort((a, b) => b.bytes - a.bytes);
  return { logDirs, logSizes: logSizes.slice(0, maxReportedLogs) };
}

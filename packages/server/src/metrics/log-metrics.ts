/**
 * What the log store counts by itself, above all that consumers at the tail cause no file reads, and how it stands with
 * the disks.
 */
import type { Labels, Metrics } from '@tidelog/core';
import type { DirectoryStatus, LogStore } from '@tidelog/log';

export function exposeLogStore(metrics: Metrics, store: LogStore): void {
  const { stats } = store;
  exposeDirectories(metrics, store);
  const counts = {
    tidelog_log_file_reads_total: ['Reads of segment files for fetches.', () => stats.fileReads],
    tidelog_log_file_read_bytes_total: ['Bytes read from segment files for fetches.', () => stats.bytesFromFiles],
    tidelog_log_memory_reads_total: ['Reads served from the tail in memory.', () => stats.memoryReads],
    tidelog_log_memory_read_bytes_total: ['Bytes served from the tail in memory.', () => stats.bytesFromMemory],
    tidelog_log_writes_total: ['Gathering writes to segment files.', () => stats.writes],
    tidelog_log_written_bytes_total: ['Bytes written to segment files.', () => stats.bytesWritten],
    tidelog_log_syncs_total: ['Syncs of segment files.', () => stats.syncs],
  } as const;
  for (const [name, [help, read]] of Object.entries(counts)) metrics.counterOf({ name, help }, read);
}

function exposeDirectories(metrics: Metrics, store: LogStore): void {
  const byPath = (read: (directory: DirectoryStatus) => number) => (): (readonly [Labels, number])[] =>
    store.directories().flatMap((one) => (one.offline ? [] : [[{ path: one.path }, read(one)]]));
  const labels = ['path'];
  const size = {
    name: 'tidelog_log_directory_size_bytes',
    help: 'Size of the disk that a log directory is on.',
    labels,
  };
  const free = { name: 'tidelog_log_directory_free_bytes', help: 'What is free of it for this process.', labels };
  metrics.gaugeOf(
    size,
    byPath(({ totalBytes }) => totalBytes),
  );
  metrics.gaugeOf(
    free,
    byPath(({ usableBytes }) => usableBytes),
  );
  metrics.gaugeOf(
    {
      name: 'tidelog_log_directory_nearly_full',
      help: '1 while less of the disk is free than log.min.free.space says, and producers are rejected.',
      labels,
    },
    byPath(({ freeSpace }) => (freeSpace === 'normal' ? 0 : 1)),
  );
  metrics.gaugeOf(
    { name: 'kafka_log_logmanager_offlinelogdirectorycount', help: 'Log directories whose disks have failed.' },
    () => store.directories().filter(({ offline }) => offline).length,
  );
}

export interface RestoreProgress {
  /**
   * - `headers`: reading the headers of the tails. It counts objects.
   * - `segments`: loading the state at each remote end, and the whole of compacted topics. It counts partitions.
   * - `tails`: downloading the records after the remote ends. It counts bytes.
   * - `finishing`: ending transactions, lowering group offsets and syncing the logs. It counts partitions.
   */
  readonly phase: 'headers' | 'segments' | 'tails' | 'finishing';
  readonly done: number;
  readonly total: number;
}

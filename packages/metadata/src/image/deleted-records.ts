/** The latest committed deletion of a partition's records. See docs/design/storage.md#deletion. */
import type { ContentOf, DeletedRecordsRecord } from '../metadata-record.ts';

export type DeletedRecords = Omit<ContentOf<DeletedRecordsRecord>, 'topicId' | 'partitionId'>;

/**
 * Returns true if the current leader's deletion must replace the committed one. The offset can decrease only in a new
 * leader epoch, whose leader may have reused offsets.
 */
export function isNewDeletion(committed: DeletedRecords | undefined, next: DeletedRecords): boolean {
  return next.offset > (committed?.leaderEpoch === next.leaderEpoch ? committed.offset : 0);
}

/** The classes that the simulator's mutations patch, and what its oracle needs to read a commit. */
export { FetchSession } from '../consumer/core/fetch-session.ts';
export { decodeFinishedRanges } from '../consumer/core/finished-ranges.ts';
export { PartitionBuffer } from '../consumer/partition-buffer.ts';
export { Batch } from '../producer/core/batch.ts';
export { PartitionQueue } from '../producer/core/partition-queue.ts';

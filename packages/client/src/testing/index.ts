/** The classes that the simulator's mutations patch. */
export { FetchSession } from '../consumer/core/fetch-session.ts';
export { PartitionBuffer } from '../consumer/partition-buffer.ts';
export { Batch } from '../producer/core/batch.ts';
export { PartitionQueue } from '../producer/core/partition-queue.ts';

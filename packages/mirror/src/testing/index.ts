/** The classes that the simulator's mutations patch. */
export { MirroredPartition } from '../core/mirrored-partition.ts';
export { BatchBuilder } from '../core/batch-builder.ts';
export { Journal } from '../journal.ts';

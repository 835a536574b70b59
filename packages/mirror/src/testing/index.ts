/** The classes that the simulator's mutations patch. */
export { MirroredPartition } from '../core/mirrored-partition.ts';
export { Journal } from '../journal.ts';

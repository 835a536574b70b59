export { atEachStep, TestWorld } from './test-world.ts';
export { LogFixture } from './log-fixture.ts';
export { addHole } from './holes.ts';
export type { JournalingDisk } from '../journal/journaling-disk.ts';
export { decodeFile as decodeJournalFile } from '../journal/journal-format.ts';
export { JournaledSegment } from '../journal/journaled-segment.ts';
export { WriteBufferBudget } from '../journal/write-buffer.ts';
export { LogOffsets } from '../core/log-offsets.ts';

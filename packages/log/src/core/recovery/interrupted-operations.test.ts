import { expect, test } from 'vitest';
import { committedSegments, planCleanup } from './interrupted-operations.ts';
import { offsetName } from '../segment-names.ts';

/** The tests write file names without their leading zeros. */
const namesOf = (text: string) => text.split(' ').map((name) => name.replace(/^\d+/, (base) => offsetName(+base)));
const textOf = (names: readonly string[]) => names.map((name) => name.replace(/^0+(?=\d)/, '')).join(' ');

test.for([
  {
    after: 'a clean shutdown',
    found: '0.log 0.index local-start.0',
    removed: '',
    left: '0.log 0.index local-start.0',
  },
  { after: 'a deletion', found: '0.log.deleted 0.index 4.log', removed: '0.log.deleted', left: '0.index 4.log' },
  {
    after: 'a compaction that has written its files',
    found: '0.log.cleaned 0.log 4.log',
    removed: '0.log.cleaned',
    left: '0.log 4.log',
  },
  {
    after: 'a compaction that has renamed only its index',
    found: '0.log.cleaned 0.index.swap 0.log 4.log',
    removed: '0.index.swap 0.log.cleaned',
    left: '0.log 4.log',
  },
  {
    after: 'a committed compaction',
    found: '0.log 2.index.swap 2.log.swap 2.log 2.index 4.log 4.snapshot 7.log 8.log lost-end',
    removed: '2.log 2.index 4.log 7.log',
    left: '0.log 4.snapshot 8.log lost-end 2.log 2.index',
  },
  {
    after: 'a compaction that has renamed only its segment back',
    found: '2.log 2.index.swap 8.log',
    removed: '',
    left: '2.log 8.log 2.index',
  },
  {
    after: 'a committed compaction and an uncommitted one',
    found: '2.log.swap 4.log 8.log.cleaned 8.log 9.log.swap 9.log 12.index.cleaned',
    removed: '9.log.swap 8.log.cleaned 12.index.cleaned 4.log',
    left: '8.log 9.log 2.log',
  },
  {
    after: 'two committed compactions, of which one has left no batch',
    found: '0.log.swap 0.log 1.log 2.log.swap 4.log',
    removed: '0.log 4.log',
    left: '1.log 0.log 2.log',
  },
])('the cleanup after $after', ({ found, removed, left }) => {
  const listing = namesOf(found);
  // The compacted segment at offset 2 ends with offset 7.
  const lastOffsets = committedSegments(listing).map((name) => [name, parseInt(name) === 2 ? 7 : undefined] as const);
  const { removals, renames, names } = planCleanup(listing, new Map(lastOffsets));
  expect([textOf(removals), textOf(names)]).toEqual([removed, left]);
  expect(renames.map(({ to }) => to)).toEqual(names.slice(names.length - renames.length));
});

test('only the segment files of committed compactions are scanned', () => {
  expect(textOf(committedSegments(namesOf('0.log.swap 0.index.swap 4.log.swap 4.index.cleaned')))).toBe('0.log.swap');
});

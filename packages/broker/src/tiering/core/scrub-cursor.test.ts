import { expect, test } from 'vitest';
import { ScrubCursor } from './scrub-cursor.ts';

test('the audits read each segment in order, pause after a large one, and start over', () => {
  const cursor = new ScrubCursor();
  const sizesInMiB = [20, 20, 64, 1];
  const audits = Array.from({ length: 5 }, () => {
    cursor.beginAudit();
    return sizesInMiB.flatMap((size, index) => (cursor.visit(size * 1024 * 1024) ? index : []));
  });
  expect(audits).toEqual([[0, 1], [2], [], [3], [0, 1]]);
});

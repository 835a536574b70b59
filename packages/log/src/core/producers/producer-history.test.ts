import { expect, test } from 'vitest';
import { ProducerHistory } from './producer-history.ts';

test.each([
  { count: 100, committed: 10, written: 100, floor: 10 },
  { count: 100, committed: 70, written: 100, floor: 70 },
  { count: 100, committed: 100, written: 100, floor: 100 },
  { count: 10_050, committed: 10, written: 20, floor: 20 },
  { count: 10_050, committed: 10, written: 10_050, floor: 50 },
])(
  'all unwritten batches and the last 10,000 uncommitted ones can be undone: %j',
  ({ count, committed, written, floor }) => {
    const history = new ProducerHistory(0);
    for (let lastOffset = 0; lastOffset < count; lastOffset++)
      history.add({ lastOffset, producerId: 1, before: undefined });
    history.forgetBelow(committed);
    history.onWritten(written);
    expect([history.reaches(floor - 1), history.reaches(floor)]).toEqual([false, true]);
    let end = count;
    while (history.popChange(0)?.lastOffset === end - 1) end--;
    expect(end).toBe(floor);
  },
);

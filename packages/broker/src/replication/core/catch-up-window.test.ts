import { expect, test } from 'vitest';
import { CatchUpWindow } from './catch-up-window.ts';

test.each([
  { bytesPerMs: 1_000_000, expected: 10_000_000 },
  { bytesPerMs: 2000, expected: 100_000 },
  { bytesPerMs: 10, expected: 16_384 },
])('on a fast link, a follower that appends $bytesPerMs bytes per ms fetches $expected', ({ bytesPerMs, expected }) => {
  const window = new CatchUpWindow(() => 0);
  const responses: number[] = [];
  for (let now = 0; responses.length < 10; now++) {
    const bytes = Math.min(window.bytesAt(now), 10_000_000);
    responses.push(bytes);
    window.onResponse(bytes, now, now + 1);
    window.onAppended(bytes, bytes / bytesPerMs);
    now += bytes / bytesPerMs;
  }
  expect(Math.max(...responses)).toBeCloseTo(expected);
});

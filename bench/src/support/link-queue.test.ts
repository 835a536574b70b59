import { expect, test } from 'vitest';
import { LinkQueue, type Link } from './link-queue.ts';

/** Sends 5,000 bytes at each of the given times, and returns the arrival times. */
function arrivals(link: Link, sendTimes: readonly number[]): number[] {
  const queue = new LinkQueue();
  for (const now of sendTimes) queue.send(Buffer.alloc(5000), now, link);
  const times: number[] = [];
  for (let now = 0; now < 1000; now++) while (queue.receive(now) !== undefined) times.push(now);
  return times;
}

test('delays each packet by half the round-trip time', () => {
  expect(arrivals({ roundTripMs: 60 }, [0, 0, 5])).toEqual([30, 30, 35]);
});

test('delivers a burst at the rate of the link, and drops the packets that overflow the queue', () => {
  expect(arrivals({ roundTripMs: 2, megabitsPerSecond: 1 }, [0, 0, 0, 0, 0, 500])).toEqual([41, 81, 121, 541]);
});

import { expect, test } from 'vitest';
import { StallDetector } from './stall-detector.ts';

test('no stall is detected while checks run on time, even without heartbeat responses', () => {
  const stallDetector = new StallDetector(1000, 0);
  for (let now = 0; now < 60_000; now += 250) expect(stallDetector.check(now)).toBe(false);
});

test('a stalled broker resumes only after the response to a heartbeat that it sent after the stall', () => {
  const stallDetector = new StallDetector(1000, 0);
  stallDetector.check(250);
  expect(stallDetector.check(5000)).toBe(true);
  stallDetector.onConfirmed(250);
  expect(stallDetector.check(5001)).toBe(true);
  stallDetector.onConfirmed(5001);
  expect(stallDetector.check(5010)).toBe(false);
});

test('a heartbeat that was sent between two stalls does not clear the second one', () => {
  const stallDetector = new StallDetector(1000, 0);
  stallDetector.check(5000);
  stallDetector.check(9000);
  stallDetector.onConfirmed(5000);
  expect(stallDetector.check(9001)).toBe(true);
});

test('regular checks are not taken for a stall, even if each is one interval late', () => {
  const detector = new StallDetector(9000, 0);
  expect(detector.check(2 * detector.intervalMs)).toBe(false);
  expect(detector.check(2 * detector.intervalMs + 9001)).toBe(true);
});

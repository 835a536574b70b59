import { expect, test } from 'vitest';
import { StallDetector } from './stall-detector.ts';

test('no stall is detected while checks run on time, even without heartbeat responses', () => {
  const standstill = new StallDetector(1000, 0);
  for (let now = 0; now < 60_000; now += 250) expect(standstill.look(now)).toBe(false);
});

test('only a heartbeat that was sent after the stall clears it', () => {
  const standstill = new StallDetector(1000, 0);
  standstill.look(250);
  expect(standstill.look(5000)).toBe(true);
  standstill.onConfirmed(250);
  expect(standstill.look(5001)).toBe(true);
  standstill.onConfirmed(5001);
  expect(standstill.look(5010)).toBe(false);
});

test('a heartbeat that was sent between two stalls does not clear the second one', () => {
  const standstill = new StallDetector(1000, 0);
  standstill.look(5000);
  standstill.look(9000);
  standstill.onConfirmed(5000);
  expect(standstill.look(9001)).toBe(true);
});

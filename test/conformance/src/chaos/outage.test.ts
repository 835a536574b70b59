import { expect, test } from 'vitest';
import { Outage } from './outage.ts';

test('measures the stall of one partition while another makes progress', () => {
  const outage = new Outage(2);
  outage.begin(100);
  for (let now = 110; now <= 500; now += 10) outage.acknowledged(0, now);
  outage.acknowledged(1, 450);
  expect(outage.longestMs).toBe(350);
});

test('ignores the time before the fault began', () => {
  const outage = new Outage(1);
  outage.acknowledged(0, 10);
  outage.begin(1000);
  outage.acknowledged(0, 1005);
  expect(outage.longestMs).toBe(5);
});

test('reports recovery only when every partition has a new acknowledgment', () => {
  const outage = new Outage(2);
  outage.acknowledged(0, 60);
  outage.acknowledged(1, 40);
  expect(outage.hasAllSince(50)).toBe(false);
  outage.acknowledged(1, 70);
  expect(outage.hasAllSince(50)).toBe(true);
});

test('adds up repeated stalls, including the current one', () => {
  const outage = new Outage(1);
  for (const now of [8000, 8100, 16_100]) outage.acknowledged(0, now);
  expect(outage.totalMs(20_100)).toBe(20_000);
  expect(outage.isUnresolved(17_000)).toBe(true);
  outage.acknowledged(0, 18_000);
  expect(outage.isUnresolved(20_000)).toBe(false);
});

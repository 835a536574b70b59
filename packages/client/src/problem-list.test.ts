import { silentLogger } from '@tidelog/base';
import { createLoopWorld } from '@tidelog/base/testing';
import { expect, test } from 'vitest';
import { ProblemList } from './problem-list.ts';

test('the failures of many actions are forgotten once they are no longer reported, oldest first', () => {
  let now = 0;
  const world = { ...createLoopWorld(), clock: { monotonic: () => now, wall: () => now } };
  const problems = new ProblemList({ world, logger: silentLogger });
  const fail = (topic: number): void => problems.onCallFailed(`Sending to ${topic}`, 'deleted', now);
  for (let topic = 0; topic < 2000; topic++) fail(topic);
  now = 61_000;
  for (const topic of [1999, 0]) fail(topic);
  expect(problems.all).toEqual(['Sending to 1999 has failed 2 times in a row: deleted']);
});

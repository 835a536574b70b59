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

test('many problems that begin together are logged as a few lines', () => {
  const due: (() => void)[] = [];
  const loop = createLoopWorld();
  const after = (_: number, run: () => void) => {
    due.push(run);
    return { cancel: () => undefined };
  };
  const logged: object[] = [];
  const logger = { ...silentLogger, warn: (fields: object) => void logged.push(fields) };
  const problems = new ProblemList({ world: { ...loop, timers: { ...loop.timers, after } }, logger });
  for (let offset = 0; offset < 25; offset++) problems.watch({}, () => `Waiting to write offset ${offset}`);
  for (let checks = 0; checks < 2; checks++) due.shift()?.();
  expect(logged).toEqual(Array.from({ length: 10 }, () => ({ omitted: 15 })));
});

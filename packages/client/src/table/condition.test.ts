import { queryObjects } from 'node:v8';
import { expect, test } from 'vitest';
import { Condition } from './condition.ts';

test('aborted waits are not retained, and the others are notified', async () => {
  const condition = new Condition();
  const waiting = condition.wait(new AbortController().signal);
  const promises = queryObjects(Promise, { format: 'count' });
  for (let i = 0; i < 1000; i++) await condition.wait(AbortSignal.abort()).catch(() => undefined);
  expect(queryObjects(Promise, { format: 'count' }) - promises).toBeLessThan(500);
  condition.notifyAll();
  await waiting;
});

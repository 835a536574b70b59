import { setImmediate } from 'node:timers/promises';
import { promiseHooks, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { Condition } from './condition.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

test('aborted waits are not retained, and the others are notified', async () => {
  const condition = new Condition();
  const waiting = condition.wait(new AbortController().signal);
  const promises: WeakRef<object>[] = [];
  const stopTracking = promiseHooks.onInit((promise) => promises.push(new WeakRef(promise))) as () => void;
  for (let i = 0; i < 1000; i++) await condition.wait(AbortSignal.abort()).catch(() => undefined);
  stopTracking();
  // A WeakRef keeps its target alive until the current task ends.
  await setImmediate();
  collect();
  expect(promises.filter((promise) => promise.deref() !== undefined).length).toBeLessThan(500);
  condition.notifyAll();
  await waiting;
});

import { getEventListeners } from 'node:events';
import { expect, test } from 'vitest';
import { onAbort } from './on-abort.ts';

test('the callers of a signal share one event listener, which ends with the last of them', () => {
  const controller = new AbortController();
  const { signal } = controller;
  const notified: number[] = [];
  const listen = (index: number) => onAbort(signal, () => void notified.push(index));
  for (const stop of [0, 1].map(listen)) stop();
  expect(getEventListeners(signal, 'abort')).toHaveLength(0);
  const [, stopSecond] = [2, 3, 4].map(listen);
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
  stopSecond?.();
  controller.abort();
  expect(notified).toEqual([2, 4]);
});

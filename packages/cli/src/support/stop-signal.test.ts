import { expect, onTestFinished, test, vi } from 'vitest';
import { duplicateSignalMs, onStopSignal } from './stop-signal.ts';

test('a duplicate of the signal is ignored, and a later signal is left to the default handler', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const others = process.listeners('SIGINT');
  const added = () => process.listeners('SIGINT').filter((listener) => !others.includes(listener));
  const stop = vi.fn<() => void>();
  using _ = onStopSignal(stop);
  for (let i = 0; i < 2; i++) for (const listener of added()) listener('SIGINT');
  expect([stop.mock.calls.length, added().length]).toEqual([1, 1]);
  vi.advanceTimersByTime(duplicateSignalMs);
  expect(added()).toEqual([]);
});

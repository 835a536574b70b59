import { expect, test, vi } from 'vitest';
import { consoleLogger } from './console-logger.ts';

test('the console logger prints circular objects and bigints on one line', () => {
  using warn = vi.spyOn(console, 'warn').mockReturnValue();
  const error: Record<string, unknown> = {};
  error['self'] = error;
  consoleLogger.warn({ error, id: 1n }, 'failed');
  expect(warn).toHaveBeenCalledWith('@tidelog/client: failed (error: <ref *1> { self: [Circular *1] }, id: 1n)');
});

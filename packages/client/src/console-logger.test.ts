import { expect, test, vi } from 'vitest';
import { consoleLogger } from './console-logger.ts';

test('the console logger prints circular objects and bigints on one line', () => {
  using warn = vi.spyOn(console, 'warn').mockReturnValue();
  const error: Record<string, unknown> = {};
  error['self'] = error;
  consoleLogger.warn({ error, id: 1n }, 'failed');
  expect(warn).toHaveBeenCalledWith('@tidelog/client: failed (error: <ref *1> { self: [Circular *1] }, id: 1n)');
});

test("the console logger escapes a record's control characters", () => {
  using warn = vi.spyOn(console, 'warn').mockReturnValue();
  consoleLogger.warn({ error: new Error('\u001b[2J\nforged'), key: '\u009b' }, '\u202e');
  expect(warn).toHaveBeenCalledWith(expect.stringMatching(/^[ -~]*\\u202e.*\\u001b\[2J[ -~]*"\\u009b"\)$/));
});

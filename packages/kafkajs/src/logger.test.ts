import { expect, test, vi } from 'vitest';
import { logLevel } from './enums.ts';
import { consoleLogCreator } from './logger.ts';

test('the default logger escapes the control characters that JSON allows', () => {
  using warn = vi.spyOn(console, 'warn').mockReturnValue();
  const log = { timestamp: '', message: '\u009b2J' };
  consoleLogCreator(logLevel.WARN)({ namespace: '', level: logLevel.WARN, label: 'WARN', log });
  expect(warn).toHaveBeenCalledWith(String.raw`{"level":"WARN","timestamp":"","message":"\u009b2J"}`);
});

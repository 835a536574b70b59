import { expect, test } from 'vitest';
import { lineOfJson, logText } from './log-text.ts';

const time = new Date(2026, 11, 18, 15, 4, 5).getTime();

test('a line shows the time, node, message and fields', () => {
  const fields = { node: 2, error: 'NOT_CONTROLLER', reason: 'it is shutting down' };
  expect(logText({ level: 'info', time, fields, message: 'rejected' })).toBe(
    '15:04:05 node 2 rejected (error=NOT_CONTROLLER reason="it is shutting down")',
  );
});

test("an error's message is shown once, and its stack trace only for a programming error", () => {
  const taken = Object.assign(new Error('port 9092 is taken'), { stack: 'the stack' });
  expect(logText({ level: 'info', time, fields: { err: taken }, message: 'port 9092 is taken' })).toBe(
    '15:04:05 port 9092 is taken',
  );
  expect(logText({ level: 'info', time, fields: { err: taken }, message: 'cannot start' })).toBe(
    '15:04:05 cannot start (port 9092 is taken)',
  );
  const defect = Object.assign(new TypeError('x is undefined'), { stack: 'the stack' });
  expect(logText({ level: 'info', time, fields: { err: defect }, message: 'failed' })).toMatch(/\nthe stack$/);
});

test('control characters in untrusted text are escaped', () => {
  const text = logText({ level: 'info', time, fields: { clientId: '\u001b[2J' }, message: 'closed\r' });
  expect(text).toBe('15:04:05 closed\\u000d (clientId=\\u001b[2J)');
});

test('a JSON log line can be parsed and rendered as text', () => {
  const err = '{"type":"TypeError","message":"m","stack":"s"}';
  const json = `{"level":40,"node":1,"time":${time},"err":${err},"message":"said"}`;
  expect(lineOfJson(json)).toMatchObject({ level: 'warn', time, message: 'said', fields: { node: 1 } });
  expect(logText(lineOfJson(json) ?? { level: 'info', time, fields: {}, message: '' })).toMatch(/\(m\)\ns$/);
  expect(lineOfJson('node: bad option')).toBeUndefined();
});

import { expect, test } from 'vitest';
import { errorText } from './error-text.ts';

test('includes a cause unless the message already quotes it', () => {
  const cause = new Error('ENOTFOUND');
  expect(errorText(new TypeError('fetch failed', { cause }))).toBe('fetch failed (cause: ENOTFOUND)');
  expect(errorText(new AggregateError([cause]))).toBe('AggregateError (cause: ENOTFOUND)');
  expect(errorText(new Error('lookup: ENOTFOUND', { cause }))).toBe('lookup: ENOTFOUND');
});

test('describes an error that is its own cause, or whose message throws', () => {
  const circular = new Error('loop');
  circular.cause = circular;
  expect(errorText(circular)).toBe('loop');
  const get = (): never => {
    throw new Error('getter');
  };
  expect(errorText(Object.defineProperty({}, 'message', { get }))).toContain('cannot be converted');
});

test('truncates a message only as far as its causes require', () => {
  const long = 'x'.repeat(900);
  const cause = new Error(long, { cause: 'root' });
  expect(errorText(cause)).toBe(`${long} (cause: root)`);
  expect(errorText(new Error('y'.repeat(2000), { cause }))).toMatch(/^y{250} \(cause: x+ \(cause: root\)\)$/);
});

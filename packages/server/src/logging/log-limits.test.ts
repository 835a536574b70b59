import { stdSerializers } from 'pino';
import { expect, test } from 'vitest';
import { limitedFields, limitedMessage } from './log-limits.ts';

test.each([
  ['invalid URL "s3://key:a/b@c@bucket/x"', 'invalid URL "s3://(hidden)@bucket/x"'],
  ['https://host/keys?token=hush failed', 'https://host/keys?(hidden) failed'],
  ['at file:///app/@tidelog/main.js', 'at file:///app/@tidelog/main.js'],
])('%s is logged as %s in messages, fields and errors', (text, shown) => {
  expect(limitedMessage(text)).toBe(shown);
  expect(limitedFields({ details: [text], err: new Error(text) })).toMatchObject({
    details: [shown],
    err: { message: shown, stack: expect.stringContaining(shown) },
  });
});

test('the DOMException of an abort or a timeout can be logged', () => {
  const { err } = limitedFields({ err: AbortSignal.abort().reason });
  expect(stdSerializers.err(err as Error)).toMatchObject({ message: 'This operation was aborted' });
});

import { testSettings } from '@tidelog/config/testing';
import { expect, test } from 'vitest';
import { cleanerConfigOf } from './cleaner-config.ts';

test('dynamic cleaner configs override static ones, and invalid values fall back to the default', () => {
  const dynamic = new Map([
    ['log.cleaner.io.max.bytes.per.second', '1000.5'],
    ['log.cleaner.backoff.ms', 'soon'],
  ]);
  const settings = testSettings({ 'log.cleaner.io.max.bytes.per.second': 5 });
  expect(cleanerConfigOf(settings.overriddenBy([dynamic]))).toEqual({
    backoffMs: 15_000,
    dedupeBufferBytes: 134_217_728,
    loadFactor: 0.9,
    ioBufferBytes: 524_288,
    ioMaxBytesPerSecond: 1000.5,
  });
});

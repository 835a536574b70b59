import { expect, test } from 'vitest';
import { inheritedValue } from './inherited-value.ts';

test.each([
  ['2', '120000'],
  ['-1', '-1'],
  [null, null],
])('log.retention.minutes=%s is inherited as %s', (value, inherited) => {
  const synonyms = [{ name: 'log.retention.minutes', value, source: 'STATIC_BROKER_CONFIG' } as const];
  expect(inheritedValue({ synonyms }, 'DYNAMIC_TOPIC_CONFIG')).toBe(inherited);
});

import { expect, test } from 'vitest';
import { leastDeleting } from './deletion-settings.ts';

test.each([
  { name: 'log.retention.ms', values: ['1', '-1', '5'], least: '-1' },
  { name: 'log.cleaner.enable', values: ['true', 'false'], least: 'false' },
  { name: 'log.cleanup.policy', values: ['compact,delete', 'compact'], least: 'compact' },
  { name: 'log.cleanup.policy', values: ['delete', 'compact'], least: '' },
])('of the values $values, $name deletes least with $least', ({ name, values, least }) => {
  expect(leastDeleting(values.map((value) => ({ name, value })))).toEqual([{ name, value: least }]);
});

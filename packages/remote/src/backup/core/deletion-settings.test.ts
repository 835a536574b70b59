import { testSettings } from '@tidelog/config/testing';
import { emptyMetadataImage } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { deletionSettingsOf, findUnsafeSetting, leastDeleting } from './deletion-settings.ts';

test.each([
  { name: 'log.retention.ms', values: ['1', '-1', '5'], least: '-1' },
  { name: 'log.retention.ms', values: ['9', '10', '5'], least: '10' },
  { name: 'log.cleanup.policy', values: ['delete, compact', 'compact'], least: ' compact' },
  { name: 'log.cleaner.enable', values: ['true', 'false'], least: 'false' },
  { name: 'log.cleanup.policy', values: ['compact,delete', 'compact'], least: 'compact' },
  { name: 'log.cleanup.policy', values: ['delete', 'compact'], least: '' },
])('of the values $values, $name deletes least with $least', ({ name, values, least }) => {
  expect(leastDeleting(values.map((value) => ({ name, value })))).toEqual([{ name, value: least }]);
});

test("an earlier history setting does not override the controller's", () => {
  expect(leastDeleting([{ name: 'remote.history.ms', value: '5' }])).toEqual([]);
});

test('the backup has the effective value of a setting with synonyms', () => {
  expect(deletionSettingsOf(testSettings({ 'log.retention.hours': 1 }), emptyMetadataImage)).toContainEqual({
    name: 'log.retention.ms',
    value: '3600000',
  });
});

test.each([
  { name: 'offsets.retention.minutes', former: '10', current: '9', isSafe: false },
  { name: 'offsets.retention.minutes', former: '10', current: '10', isSafe: true },
  { name: 'offsets.retention.minutes', former: '-1', current: '1000000', isSafe: false },
  { name: 'offsets.retention.minutes', former: '-1', current: null, isSafe: true },
  { name: 'offsets.retention.minutes', former: '1000000', current: null, isSafe: true },
  { name: 'log.cleaner.enable', former: 'false', current: 'true', isSafe: false },
  { name: 'log.cleaner.enable', former: 'false', current: 'false', isSafe: true },
  { name: 'log.cleaner.enable', former: 'true', current: 'true', isSafe: true },
  { name: 'log.retention.ms', former: '10', current: '9', isSafe: true },
])('a static setting of a restored broker must not delete more: %o', ({ name, former, current, isSafe }) => {
  expect(findUnsafeSetting([{ name, value: former }], testSettings({ [name]: current })) === undefined).toBe(isSafe);
});

import { testSettings } from '@tidelog/config/testing';
import { expect, test } from 'vitest';
import { enabledAssignors } from './group-settings.ts';

test("the class names of Kafka's built-in assignors select those assignors", () => {
  const assignors = ['org.apache.kafka.coordinator.group.assignor.RangeAssignor', 'uniform'] as const;
  expect(enabledAssignors(testSettings({ 'group.consumer.assignors': assignors }))).toEqual(['range', 'uniform']);
});

import { SeededRandom } from '@tidelog/base';
import { DeliveryState } from '@tidelog/coordinator';
import { expect, test } from 'vitest';
import { ShareCoreHarness, withDeadLetters } from '../../testing/share-core.ts';
import { AcknowledgeType } from './acknowledgements.ts';
import { DeliveryPolicy, isReadCommitted } from './delivery-policy.ts';

const { config } = new ShareCoreHarness({ ...withDeadLetters, 'share.retry.backoff.ms': 1000 });
const policy = new DeliveryPolicy(config, new SeededRandom(1));

test.each([
  ['ACCEPT', 5, 'ACKNOWLEDGED'],
  ['GAP', 1, 'ARCHIVED'],
  ['RELEASE', 4, 'AVAILABLE'],
  ['RELEASE', 5, 'ARCHIVING'],
  ['REJECT', 1, 'ARCHIVING'],
] as const)('with a dead-letter topic, %s in delivery %i leads to %s', (type, deliveryCount, state) => {
  expect(policy.outcomeOf(AcknowledgeType[type], deliveryCount)).toBe(DeliveryState[state]);
});

test('a record that was never delivered has no backoff', () => {
  expect(policy.backoffMs(0)).toBe(0);
});

test.each([
  ['read_committed', true],
  ['read_uncommitted', false],
] as const)('%s hides uncommitted records: %s', (level, expected) => {
  expect(isReadCommitted({ ...config, 'share.isolation.level': level })).toBe(expected);
});

/**
 * Tests that decisions with very many records do not overflow the stack, as they would with code like
 * `push(...records)`.
 */
import { ConfigResourceType } from '@tidelog/config';
import { must, runSteps } from '@tidelog/base';
import { beforeAll, expect, test } from 'vitest';
import { CoreHarness } from '../testing/core-harness.ts';
import { decideAlterConfigs } from './decisions/alter-configs.ts';

const count = 20_000;
const harness = new CoreHarness({ settings: { 'min.insync.replicas': 2 } });

/** Runs `decide` with stack space for only `count / 2` call arguments. A default stack holds about 125,000. */
function onSmallStack<T>(decide: () => T): T {
  const under = <R>(filling: number, call: () => R): R => Reflect.apply(call, undefined, new Array<undefined>(filling));
  let most = 0;
  for (let step = 2 ** 20; step >= 1024; step /= 2) {
    try {
      most += under(most + step, () => step);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
    }
  }
  return under(most - count / 2, decide);
}

// Broker 1 leads all partitions and broker 2 is in their ELR.
beforeAll(() => {
  harness.bringUp([1, 2]);
  harness.createTopic('t', { assignments: [[1, 2]] });
  harness.expireSessions(2);
  const { elr, ...partition } = harness.partition('t');
  const topicId = must(harness.state.image.topics.get('t')).id;
  const record = { type: 'partition', topicId, eligibleLeaderReplicas: elr, ...partition } as const;
  const records = Array.from({ length: count }, (_, partitionId) => ({ ...record, partitionId }));
  harness.state.appended(runSteps(harness.state.prepare(records)), {
    offset: harness.nextOffset + count - 1,
    epoch: 1,
  });
});

test('lowering min.insync.replicas for 20,000 partitions with an ELR does not overflow the stack', () => {
  const configs = [{ name: 'min.insync.replicas', value: '1' }];
  const resources = [{ resourceType: ConfigResourceType.TOPIC, resourceName: 't', configs }];
  expect(
    onSmallStack(() => runSteps(decideAlterConfigs(harness.context, { resources, validateOnly: false }))).records
      .length,
  ).toBe(count + 1);
});

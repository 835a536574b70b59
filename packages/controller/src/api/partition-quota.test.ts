import { emptyMetadataImage, MetadataDelta } from '@tidelog/metadata';
import type { RequestContext } from '@tidelog/net';
import { CreatePartitions, CreateTopics, DeleteTopics, ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ShellHarness } from '../testing/shell-harness.ts';

async function start(): Promise<{ harness: ShellHarness; waits: number[]; as: (version: number) => object }> {
  const harness = new ShellHarness();
  harness.quorum.lead();
  harness.quorum.commit();
  await harness.bringUp(1);
  const delta = new MetadataDelta(emptyMetadataImage);
  const entity = [{ entityType: 'user', entityName: null }];
  delta.replay({ type: 'clientQuota', entity, key: 'controller_mutation_rate', value: 10, remove: false });
  harness.quotas.onMetadata(delta.apply({ offset: 0, epoch: 0 }), delta);
  const waits: number[] = [];
  const as = (apiVersion: number): Partial<RequestContext> => {
    return { apiVersion, isPrivileged: false, throttle: (ms) => void waits.push(ms) };
  };
  return { harness, waits, as };
}

const topics = (...names: string[]) =>
  names.map((name) => ({ name, numPartitions: 130, replicationFactor: 1, assignments: [], configs: [] }));

test('a client that exceeds controller_mutation_rate is rejected until its throttle time ends', async () => {
  const { harness, waits, as } = await start();
  const create = async (names: string[], version: number, validateOnly = false): Promise<(number | undefined)[]> => {
    const response = harness.send(CreateTopics, { topics: topics(...names), timeoutMs: 0, validateOnly }, as(version));
    harness.quorum.commit();
    return (await response).topics.map(({ errorCode }) => errorCode);
  };
  // The allowed burst is the per-second quota multiplied by the 11 one-second windows.
  expect(await create(['dry'], 7, true)).toEqual([ErrorCode.NONE]);
  expect(await create(['a', 'b'], 7)).toEqual([ErrorCode.NONE, ErrorCode.THROTTLING_QUOTA_EXCEEDED]);
  expect(waits).toEqual([2000]);
  expect(harness.controller.image.topics.get('b')).toBeUndefined();

  const deletion = { topics: [], topicNames: ['a'], timeoutMs: 0 };
  const rejected = await harness.send(DeleteTopics, deletion, as(5));
  expect(rejected.responses[0]?.errorCode).toBe(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
  const addition = { topics: [{ name: 'a', count: 131, assignments: null }], timeoutMs: 0, validateOnly: false };
  expect((await harness.send(CreatePartitions, addition, as(3))).results[0]?.errorCode).toBe(
    ErrorCode.THROTTLING_QUOTA_EXCEEDED,
  );
  const made = harness.createTopic('by-a-node');
  harness.quorum.commit();
  expect((await made).topics[0]?.errorCode).toBe(ErrorCode.NONE);
  harness.world.pass(2000);
  expect(await create(['b'], 7)).toEqual([ErrorCode.NONE]);
});

test('an older client that exceeds controller_mutation_rate is throttled instead of rejected', async () => {
  const { harness, waits, as } = await start();
  const response = harness.send(CreateTopics, { topics: topics('a', 'b'), timeoutMs: 0, validateOnly: false }, as(5));
  harness.quorum.commit();
  expect((await response).topics.map(({ errorCode }) => errorCode)).toEqual([ErrorCode.NONE, ErrorCode.NONE]);
  expect(waits).toEqual([2000, 15_000]);
});

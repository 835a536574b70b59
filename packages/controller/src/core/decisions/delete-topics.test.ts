import { schemaRegistryTopic, zeroUuid } from '@tidelog/base';
import { schemaRegistryTopicConfigs } from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import { describe, expect, it } from 'vitest';
import { CoreHarness } from '../../testing/core-harness.ts';
import { decideDeleteTopics } from './delete-topics.ts';

interface Named {
  readonly name: string | null;
  readonly topicId: string;
}

function cluster(deleteTopicEnable = true): CoreHarness {
  const harness = new CoreHarness({ settings: { 'delete.topic.enable': deleteTopicEnable } });
  harness.bringUp([1]);
  harness.createTopic('t', { configs: { 'retention.ms': '1' } });
  return harness;
}

function remove(harness: CoreHarness, topics: Named[], apiVersion = 6): number[] {
  const request = { topics, topicNames: [], timeoutMs: 1 };
  const { responses } = harness.decide((context) => decideDeleteTopics(context, request, apiVersion));
  return responses.map(({ errorCode }) => errorCode);
}

describe('DeleteTopics', () => {
  it('deletes a topic by name, including its partitions and configs', () => {
    const harness = cluster();
    expect(remove(harness, [{ name: 't', topicId: zeroUuid }])).toEqual([0]);
    const { image, index } = harness.state;
    expect(image.topics.get('t')).toBeUndefined();
    expect(image.configs.topic('t').size).toBe(0);
    expect([index.partitionCount, index.leaderships(1), index.topicsOn(1)]).toEqual([0, 0, []]);
  });

  it('deletes a topic by ID', () => {
    const harness = cluster();
    expect(remove(harness, [{ name: null, topicId: harness.state.image.topics.get('t')?.id ?? '' }])).toEqual([0]);
    expect(harness.state.image.topics.size).toBe(0);
  });

  it("does not delete the schema registry's topic, even by ID", () => {
    const harness = cluster();
    const { topicId = '' } = harness.createTopic(schemaRegistryTopic, { configs: schemaRegistryTopicConfigs });
    expect(remove(harness, [{ name: null, topicId }])).toEqual([ErrorCode.INVALID_TOPIC_EXCEPTION]);
  });

  it('rejects a repeated ID, and deletes a topic that is listed by ID and by name only once', () => {
    const harness = cluster();
    const byId = { name: null, topicId: harness.state.image.topics.get('t')?.id ?? '' };
    expect(remove(harness, [byId, byId])).toEqual([ErrorCode.INVALID_REQUEST, ErrorCode.INVALID_REQUEST]);
    expect(remove(harness, [byId, { name: 't', topicId: zeroUuid }])).toEqual([0, ErrorCode.INVALID_REQUEST]);
  });

  it('gives a recreated topic a new topic ID', () => {
    const harness = cluster();
    const former = harness.state.image.topics.get('t')?.id;
    remove(harness, [{ name: 't', topicId: zeroUuid }]);
    expect(harness.createTopic('t').topicId).not.toBe(former);
  });

  it('accepts the topicNames field of versions before 6', () => {
    const harness = cluster();
    const request = { topics: [], topicNames: ['t', 'u'], timeoutMs: 1 };
    const { responses } = harness.decide((context) => decideDeleteTopics(context, request, 5));
    expect(responses.map(({ name, errorCode }) => [name, errorCode])).toEqual([
      ['t', 0],
      ['u', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    ]);
  });

  const id = 'KAFKAKAFKAKAFKAKAFKAKA';
  const rejections: [string, Named[], ErrorCode[]][] = [
    ['an unknown name', [{ name: 'u', topicId: zeroUuid }], [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]],
    ['an unknown id', [{ name: null, topicId: id }], [ErrorCode.UNKNOWN_TOPIC_ID]],
    ['a topic without a name or ID', [{ name: null, topicId: zeroUuid }], [ErrorCode.INVALID_REQUEST]],
    ['a topic with both a name and an ID', [{ name: 't', topicId: id }], [ErrorCode.INVALID_REQUEST]],
    [
      'a duplicate name',
      [
        { name: 't', topicId: zeroUuid },
        { name: 't', topicId: zeroUuid },
      ],
      [ErrorCode.INVALID_REQUEST, ErrorCode.INVALID_REQUEST],
    ],
  ];
  it.each(rejections)('rejects %s', (_case, topics, errorCodes) => {
    const harness = cluster();
    expect(remove(harness, topics)).toEqual(errorCodes);
    expect(harness.state.image.topics.size).toBe(1);
  });

  it('rejects deletion if delete.topic.enable is false', () => {
    expect(remove(cluster(false), [{ name: 't', topicId: zeroUuid }])).toEqual([ErrorCode.TOPIC_DELETION_DISABLED]);
    expect(remove(cluster(false), [{ name: 't', topicId: zeroUuid }], 2)).toEqual([ErrorCode.INVALID_REQUEST]);
  });
});

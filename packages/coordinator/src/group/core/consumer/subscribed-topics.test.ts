import {
  emptyMetadataImage,
  MetadataDelta,
  newPartition,
  type AnyMetadataRecord,
  type MetadataImage,
} from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { idOf } from '../../../testing/group-harness.ts';
import { hashOfTopics } from '../modern/topic-hash.ts';

const names = new Set(['t']);

function imageOf(replicas: number[], racks: readonly (string | null)[]): MetadataImage {
  const registration = {
    brokerEpoch: 1,
    endPoints: [],
    features: [],
    logDirs: [],
    cordonedLogDirs: [],
    demotion: 0 as const,
  };
  const state = { fenced: false, inControlledShutdown: false, incarnationId: idOf('i') };
  const brokers = racks.map((rack, brokerId): AnyMetadataRecord => {
    return { type: 'registerBroker', brokerId, rack, ...registration, ...state };
  });
  const delta = new MetadataDelta(emptyMetadataImage);
  for (const record of brokers) delta.replay(record);
  delta.replay({ type: 'topic', name: 't', topicId: idOf('t') });
  delta.replay(newPartition({ topicId: idOf('t'), partitionId: 0, replicas }));
  return delta.apply({ offset: 1, epoch: 1 });
}

test('the metadata hash changes when a replica moves to a different rack', () => {
  const racks = ['a', 'b', 'c'];
  expect(hashOfTopics(imageOf([0, 1], racks), names)).not.toBe(hashOfTopics(imageOf([0, 2], racks), names));
  expect(hashOfTopics(imageOf([0, 1], racks), names)).toBe(hashOfTopics(imageOf([1, 0], racks), names));
});

test('the metadata hash does not change when a replica moves within a rack or brokers have no racks', () => {
  const sameRack = ['a', 'b', 'b'];
  expect(hashOfTopics(imageOf([0, 1], sameRack), names)).toBe(hashOfTopics(imageOf([0, 2], sameRack), names));
  const none = [null, null, null];
  expect(hashOfTopics(imageOf([0, 1], none), names)).toBe(hashOfTopics(imageOf([0, 2], none), names));
});

import { emptyMetadataImage, MetadataDelta, newPartition, type MetadataImage } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { brokersOfPartition, brokerViewOf } from './replicas.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
const good = 'GGGGGGGGGGGGGGGGGGGGGA';
const failed = 'FFFFFFFFFFFFFFFFFFFFFA';

/** Returns an image in which broker 1 has two log directories with one replica each, and one directory has failed. */
function imageAfterFailure(): MetadataImage {
  const delta = new MetadataDelta(emptyMetadataImage);
  const registration = {
    brokerEpoch: 1,
    endPoints: [],
    features: [],
    rack: null,
    cordonedLogDirs: [],
    demotion: 0 as const,
  };
  const state = { fenced: false, inControlledShutdown: false, incarnationId: topicId };
  delta.replay({ type: 'registerBroker', brokerId: 1, logDirs: [good, failed], ...registration, ...state });
  delta.replay({ type: 'topic', name: 't', topicId });
  for (const [partitionId, directory] of [good, failed].entries()) {
    delta.replay(newPartition({ topicId, partitionId, replicas: [1], directories: [directory] }));
  }
  delta.replay({ type: 'brokerRegistrationChange', brokerId: 1, brokerEpoch: 1, logDirs: [good] });
  return delta.apply({ offset: 1, epoch: 1 });
}

test('after a log directory fails, only replicas in the other directories are eligible for the ISR', () => {
  const image = imageAfterFailure();
  const brokers = brokerViewOf(() => image);
  const isEligible = (partition: number): boolean =>
    brokersOfPartition(brokers, { image: () => image, topicId, partition }).isEligible(1);
  expect([isEligible(0), isEligible(1)]).toEqual([true, false]);
});

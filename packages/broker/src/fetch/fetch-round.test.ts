import { createNodeWorld } from '@tidelog/core';
import { ErrorCode } from '@tidelog/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { TestCluster } from '../testing/test-cluster.ts';
import { FetchPartition } from './fetch-partition.ts';
import { FetchRound, partitionsPerSlice } from './fetch-round.ts';
import { PartitionReader } from './partition-reader.ts';

test('a round with very many partitions yields between slices and reads each partition once, in order', async () => {
  const cluster = await TestCluster.start({ brokers: 1 });
  onTestFinished(() => cluster.stop());
  const consumer = {
    replicaId: -1,
    replicaEpoch: -1,
    isReadCommitted: false,
    mayReadFollowers: true,
    acceptsFileRegions: false,
    clientRack: '',
  };
  const { replicas, remoteReads } = cluster.broker(1);
  const deps = { replicas, remoteReads, rackAwareReads: false };
  const reader = new PartitionReader(deps, { ...consumer, authorize: () => ErrorCode.NONE });
  const position = {
    fetchOffset: 0,
    lastFetchedEpoch: -1,
    currentLeaderEpoch: -1,
    logStartOffset: 0,
    partitionMaxBytes: 1,
  };
  const owner = { isFollower: false, wakesForHighWatermark: false, onDirty: () => undefined, wake: () => undefined };
  const partitions = Array.from({ length: 2 * partitionsPerSlice + 1 }, (_, partition) => {
    return new FetchPartition({ topic: 't', topicId: '', partition }, position, owner);
  });
  const round = new FetchRound({ world: createNodeWorld(), reader }, partitions, 1).run();
  expect(round).toBeInstanceOf(Promise);
  const { results } = await round;
  expect(results.map(({ partition }) => partition.partition).join()).toBe([...partitions.keys()].join());
});

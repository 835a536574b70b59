import type { BrokerView, ClusterView } from '@tidelog/operations/views';
import { expect, test } from 'vitest';
import { verdictOn } from './verdict.ts';

function clusterWith(isNearlyFull: boolean): ClusterView {
  const none = { count: 0, topics: [] };
  const broker: BrokerView = {
    nodeId: 2,
    host: 'b',
    port: 9092,
    rack: null,
    state: 'up',
    isDrained: false,
    leaders: 1,
    replicas: 1,
    disk: { totalBytes: 1000, usableBytes: 5, isNearlyFull },
  };
  const brokers = [broker];
  return { clusterId: 'c', controllerId: 2, brokers, topics: 1, partitions: 3, offline: none, underReplicated: none };
}

test('the summary warns about a nearly full disk even if all partitions are in sync', () => {
  expect(verdictOn(clusterWith(false), 0)).toEqual({ tone: 'good', text: 'All 3 partitions are in sync.' });
  expect(verdictOn(clusterWith(true), 0)).toEqual({
    tone: 'warn',
    text: 'All 3 partitions are in sync, but the disk of broker 2 is nearly full.',
  });
});

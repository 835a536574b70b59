import { ClusterImage, PersistentMap, type BrokerImage } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { addressProblems } from './metadata-summary.ts';

function broker(id: number, endpoints: Readonly<Record<string, string>>): BrokerImage {
  const list = Object.entries(endpoints).map(([name, host]) => {
    return [name, { name, host, port: 9092, securityProtocol: 0 }] as const;
  });
  const dirs = { logDirs: [], cordonedLogDirs: [], demotion: 0 as const };
  const state = { fenced: false, inControlledShutdown: false, ...dirs };
  return { id, epoch: 1, incarnationId: '', endpoints: new Map(list), features: [], rack: null, ...state };
}

test('duplicate addresses are detected per listener, ignoring a dedicated inter-broker listener', () => {
  const found = (...brokers: readonly BrokerImage[]): readonly string[] => {
    let all: PersistentMap<number, BrokerImage> = PersistentMap.empty();
    for (const one of brokers) all = all.set(one.id, one);
    return addressProblems(new ClusterImage(all, PersistentMap.empty()), 'INTERNAL').map(({ problem }) => problem);
  };
  expect(found(broker(1, { INTERNAL: 'a', CLIENT: 'a' }), broker(2, { INTERNAL: 'a', CLIENT: 'b' }))).toEqual([]);
  expect(found(broker(1, { INTERNAL: 'a', CLIENT: 'a' }), broker(2, { INTERNAL: 'b', CLIENT: 'a' }))).toHaveLength(1);
  expect(found(broker(1, { INTERNAL: 'a' }), broker(2, { INTERNAL: 'a' }))).toHaveLength(1);
});

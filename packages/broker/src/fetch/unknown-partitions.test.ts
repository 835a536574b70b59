import { Fetch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { StandaloneBroker } from '../testing/standalone-broker.ts';

test('a consumer cannot keep a fetch session with more than 100 unknown partitions', async () => {
  const standalone = await StandaloneBroker.start();
  const fetch = async (topic: string, length: number, sessionId: number, sessionEpoch: number): Promise<number> => {
    const partitions = Array.from({ length }, (_, partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1 }));
    const request = {
      maxWaitMs: 0,
      minBytes: 1,
      sessionId,
      sessionEpoch,
      topics: [{ topic, partitions }],
      forgottenTopicsData: [],
    };
    return (await standalone.request(Fetch, request, { apiVersion: 12 })).sessionId;
  };
  const sessionId = await fetch('a', 100, 0, 0);
  expect(sessionId).not.toBe(0);
  expect([await fetch('b', 1, sessionId, 1), await fetch('a', 101, 0, 0)]).toEqual([0, 0]);
  await standalone.stop();
});

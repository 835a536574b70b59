import { createNodeWorld, silentLogger } from '@tidelog/base';
import { AllocateProducerIds, ErrorCode, type Api, type ResponseOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ProducerIds } from './producer-ids.ts';

test('an overlapping producer ID block is rejected, so no ID is issued twice (KAFKA-20031)', async () => {
  const blocks = [0, 5, 10];
  const controller = {
    send: async <A extends Api>(api: A): Promise<ResponseOf<A>> => {
      await Promise.resolve();
      expect(api).toBe(AllocateProducerIds);
      const result = { errorCode: ErrorCode.NONE, producerIdStart: blocks.shift() ?? -1, producerIdLen: 10 };
      return result as unknown as ResponseOf<A>;
    },
  };
  const world = createNodeWorld();
  const ids = new ProducerIds({ world, logger: silentLogger, controller, nodeId: 1, brokerEpoch: () => 1 });
  const given: (number | undefined)[] = [];
  while (given.length < 20) given.push(await ids.generate(60_000));
  expect(given).toEqual(Array.from({ length: 20 }, (_, i) => i));
});

import { Kafka } from '@tidelog/client';
import { createNodeWorld } from '@tidelog/core';
import type { Fetch, RequestInputOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { eventually, TestMirror } from './testing/test-mirror.ts';

test.concurrent('the rounds for a backlog do not list the idle partitions', async () => {
  await using mirror = await TestMirror.copied({ partitions: 20 });
  const backlog = 8;
  for (let count = 0; count < backlog; count++)
    await mirror.from.produce('orders', [{ value: Buffer.alloc(600_000), partition: 0 }]);
  const listed: number[] = [];
  // The clock stops at the first Fetch request, so that no pause expires on a slow machine.
  const real = createNodeWorld();
  let stoppedAt: number | undefined;
  await using source = new Kafka({
    brokers: mirror.from.bootstrap,
    world: { ...real, clock: { monotonic: () => stoppedAt ?? real.clock.monotonic(), wall: () => real.clock.wall() } },
    requestListener: {
      onSent: ({ api, request }) => {
        if (api.name !== 'Fetch') return;
        stoppedAt ??= real.clock.monotonic();
        listed.push((request as RequestInputOf<typeof Fetch>).topics.flatMap(({ partitions }) => partitions).length);
      },
    },
  });
  mirror.start({ source });
  await eventually(() => expect(listed.length).toBeGreaterThanOrEqual(backlog));
  await mirror.stop();
  expect(listed.slice(0, backlog)).toEqual([20, 1, 1, 1, 1, 1, 1, 1]);
});

import { Kafka } from '@tidelog/client';
import { createNodeWorld } from '@tidelog/base';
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

test.concurrent('a busy topic with an idle partition does not starve a large record', async () => {
  await using mirror = await TestMirror.create({ partitions: 2 });
  await mirror.from.createTopics({ videos: { config: { 'max.message.bytes': 4_000_000 } } });
  await mirror.copy();
  const backlog = 8;
  for (let count = 0; count < backlog; count++)
    await mirror.from.produce('orders', [{ value: Buffer.alloc(600_000), partition: 0 }]);
  const producer = mirror.source.producer({ maxRequestBytes: 4_000_000, compression: 'none' });
  await producer.send('videos', { value: Buffer.alloc(2_000_000) });

  // Each reading of this clock ends the pause of the idle partition, as the rounds of a slow link do.
  const real = createNodeWorld();
  let now = 0;
  const world = { ...real, clock: { monotonic: () => (now += 200), wall: () => real.clock.wall() } };
  await using source = new Kafka({ brokers: mirror.from.bootstrap, world, timeoutMs: 1e9, requestTimeoutMs: 1e9 });
  const produced = mirror.to.intercept({ api: 'Produce', delayMs: 0 });
  mirror.start({ source });
  await mirror.caughtUp();
  await mirror.stop();
  const topics = produced.requests.flatMap((request) => request.topics).filter((topic) => !topic.startsWith('_'));
  expect(topics.slice(0, 3)).toContain('videos');
});

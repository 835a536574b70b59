import { ErrorCode } from '@tidelog/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { fetch, pause, produce } from '../testing/client.ts';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';

/** Restarts a leader that has committed two records, with a saved high watermark of 1 and no follower. */
async function restartLeader(lagMs: number): Promise<ScriptedCluster> {
  const cluster = await ScriptedCluster.start({ brokers: 2, settings: { 'replica.lag.time.max.ms': lagMs } });
  onTestFinished(() => cluster.stop());
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1, 2]] });
  for (const value of 'ab') await produce(cluster.broker(1), { topicId, values: [value] });
  cluster.disconnect(2, 1);
  cluster.controller.isDown = true;
  const stopped = await cluster.stopBroker(1);
  const { world, directory } = stopped;
  world.disk.remove(`${directory}/.kafka_cleanshutdown`);
  world.disk.replaceFile(`${directory}/replication-offset-checkpoint`, Buffer.from('0\n1\nevents 0 1\n'));
  await cluster.startBroker(1, stopped);
  return cluster;
}

test('a restarted leader delays consumers until it has regained its high watermark', async () => {
  const cluster = await restartLeader(30_000);
  expect((await fetch(cluster.broker(1), { topicId, offset: 0 })).errorCode).toBe(ErrorCode.OFFSET_NOT_AVAILABLE);
  const waiting = fetch(cluster.broker(1), { topicId, offset: 0, maxWaitMs: 20_000 });
  cluster.reconnect(2, 1);
  expect(await waiting).toMatchObject({ errorCode: ErrorCode.NONE, highWatermark: 2 });
});

test('without its followers, it later serves the records below its high watermark, but not the end', async () => {
  const cluster = await restartLeader(1000);
  await pause(1100);
  const results = await Promise.all([0, 1].map((offset) => fetch(cluster.broker(1), { topicId, offset })));
  expect(results.map(({ errorCode }) => errorCode)).toEqual([ErrorCode.NONE, ErrorCode.OFFSET_NOT_AVAILABLE]);
});

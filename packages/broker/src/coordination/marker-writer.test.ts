import { MarkerWriter, type MarkerJob, type MarkerWriterDeps, type TransactionMarker } from '@tidelog/coordinator';
import { silentLogger } from '@tidelog/base';
import { createLoopWorld, VirtualTime } from '@tidelog/base/testing';
import { Demotion } from '@tidelog/metadata';
import type { PeerConnections } from '@tidelog/net';
import { ErrorCode, WriteTxnMarkers, type Api, type RequestInputOf, type ResponseOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { pause } from '../testing/client.ts';
import { TestController } from '../testing/test-controller.ts';
import { UnresponsivePeers } from '../testing/unresponsive-peers.ts';

/** A fake remote broker that supports one WriteTxnMarkers version and counts the requests it receives. */
class Peer implements PeerConnections {
  requestCount = 0;
  onRequest: () => void = () => undefined;
  readonly #version: number;

  constructor(version: number) {
    this.#version = version;
  }

  to(): ReturnType<PeerConnections['to']> {
    const send = async <A extends Api>(api: A, request: RequestInputOf<A>): Promise<ResponseOf<A>> => {
      await Promise.resolve();
      const { markers } = WriteTxnMarkers.request.decode(api.request.encode(request, this.#version), this.#version);
      const topics = [{ name: 't', partitions: [{ partitionIndex: 0, errorCode: ErrorCode.NONE }] }];
      this.onRequest();
      this.requestCount++;
      return { markers: markers.map(({ producerId }) => ({ producerId, topics })) } as unknown as ResponseOf<A>;
    };
    return { send, close: () => undefined };
  }
}

const world = createLoopWorld();
const topicId = 'TTTTTTTTTTTTTTTTTTTTTA';

/** Returns a MarkerWriter for a cluster in which broker 1 leads partition 0 of topic `t`. */
function writerOf(
  peers: PeerConnections,
  here: MarkerWriterDeps['here'],
  controller = new TestController(),
): MarkerWriter {
  controller.createTopic({ name: 't', topicId, replicas: [[1, 2]] });
  const image = (): TestController['image'] => controller.image;
  return new MarkerWriter({ world, logger: silentLogger, peers, image, timeoutMs: 1000, here });
}

function jobOf({ isCancelled, onWritten }: Pick<MarkerJob, 'isCancelled' | 'onWritten'>): MarkerJob {
  const ending = {
    producerId: 7,
    producerEpoch: 1,
    previousProducerId: 7,
    nextProducerId: -1,
    timeoutMs: 60_000,
    status: 'PrepareCommit',
    partitions: new Map([['t', [0]]]),
    startedAt: 1,
    timeoutAt: Infinity,
    updatedAt: 1,
    clientVersion: 2,
  } as const;
  const { partitions } = ending;
  return { transactionalId: 'id', ending, partitions, isCommit: true, coordinatorEpoch: 3, isCancelled, onWritten };
}

/** Writes a transaction marker and returns whether the write was reported as complete after the peer responded. */
async function counts(peer: Peer, isCancelled: () => boolean): Promise<boolean> {
  const writer = writerOf(peer, {
    nodeId: 2,
    markers: { write: () => [Promise.reject(new Error('unexpected local write'))] },
  });
  let isWritten = false;
  writer.write(jobOf({ isCancelled, onWritten: () => void (isWritten = true) }));
  while (peer.requestCount === 0) await pause(1);
  await pause(1);
  writer.close();
  return isWritten;
}

test('markers can be written to a broker that supports only WriteTxnMarkers v1 (KAFKA-20322)', async () => {
  expect(await counts(new Peer(1), () => false)).toBe(true);
});

test('a response that arrives after the coordinator was replaced is ignored (KAFKA-16352, KAFKA-18137)', async () => {
  const peer = new Peer(2);
  let isOver = false;
  peer.onRequest = () => void (isOver = true);
  expect(await counts(peer, () => isOver)).toBe(false);
});

test('a marker for a local partition is written without a request, after the EndTxn response', async () => {
  const seen: string[] = [];
  const peer = new Peer(2);
  await new Promise((resolve) => {
    const write = ({ producerId, producerEpoch }: TransactionMarker): Promise<ErrorCode>[] => {
      seen.push(`marker ${producerId}@${producerEpoch}`);
      return [Promise.resolve<ErrorCode>(ErrorCode.NONE)];
    };
    const writer = writerOf(peer, { nodeId: 1, markers: { write } });
    // Mimic the coordinator: after the decision commits, it requests the markers and then releases the response.
    world.timers.endOfTurn(() => {
      writer.write(jobOf({ isCancelled: () => false, onWritten: resolve }));
      void Promise.resolve().then(() => world.timers.endOfTurn(() => seen.push('answer')));
    });
  });
  expect(seen).toEqual(['answer', 'marker 7@1']);
  expect(peer.requestCount).toBe(0);
});

test('a marker is sent to the new leader after a leader change', async () => {
  const controller = new TestController();
  const peer = new Peer(2);
  const write = (): Promise<ErrorCode>[] => {
    controller.elect(topicId, 0, { leader: 2 });
    return [Promise.resolve<ErrorCode>(ErrorCode.NOT_LEADER_OR_FOLLOWER)];
  };
  const writer = writerOf(peer, { nodeId: 1, markers: { write } }, controller);
  await new Promise((onWritten) => writer.write(jobOf({ isCancelled: () => false, onWritten })));
  expect(peer.requestCount).toBe(1);
});

/** Sets up an unresponsive broker 1 with one marker in flight to it and a second one queued. */
async function withUnresponsiveBroker(clientVersion: 0 | 2) {
  const controller = new TestController();
  controller.registerBroker(1, 10);
  const peers = new UnresponsivePeers();
  const done = peers.events;
  controller.addPublisher(peers);
  const write = (): Promise<ErrorCode>[] => [Promise.resolve<ErrorCode>(ErrorCode.NONE)];
  const writer = writerOf(peers, { nodeId: 2, markers: { write } }, controller);
  const job = jobOf({ isCancelled: () => false, onWritten: () => undefined });
  writer.write({ ...job, ending: { ...job.ending, clientVersion } });
  await expect.poll(() => done.splice(0)).toEqual(['connect broker-1', 'WriteTxnMarkers']);
  const second = new Promise((onWritten) => writer.write({ ...job, onWritten }));
  for (let turn = 0; turn < 3; turn++) await new Promise<void>((resolve) => world.timers.endOfTurn(resolve));
  return { controller, writer, done, second };
}

test.each([
  { clientVersion: 2, fenced: true, does: 'close' },
  { clientVersion: 0, fenced: false, does: 'ApiVersions' },
  { clientVersion: 0, fenced: true, does: 'ApiVersions' },
] as const)('an unresponsive broker (fenced: $fenced, version $clientVersion) triggers $does', async (row) => {
  const { controller, writer, done } = await withUnresponsiveBroker(row.clientVersion);
  controller.fence(1, row.fenced);
  writer.onBrokerChanged(1);
  expect(done).toEqual([row.does]);
});

test.each([
  ['fenced', { fenced: true }],
  ['demoted', { demotion: Demotion.UNREACHABLE }],
])('markers queued for an unresponsive broker go to the new leader when it is %s', async (_, change) => {
  const { controller, writer, done, second } = await withUnresponsiveBroker(0);
  const brokerEpoch = controller.image.cluster.brokerEpoch(1);
  controller.commit({ type: 'brokerRegistrationChange', brokerId: 1, brokerEpoch, ...change });
  controller.elect(topicId, 0, { leader: 2 });
  writer.onBrokerChanged(1);
  await second;
  expect(done).not.toContain('WriteTxnMarkers');
});

test('a transaction is complete only after its last marker, which waits for a leader', async () => {
  const controller = new TestController();
  const otherId = 'UUUUUUUUUUUUUUUUUUUUUA';
  controller.createTopic({ name: 'u', topicId: otherId, replicas: [[1]] });
  controller.elect(otherId, 0, { leader: -1 });
  const seen: string[] = [];
  const write: MarkerWriterDeps['here']['markers']['write'] = (_, partitions) => {
    seen.push(...partitions.map(({ topic }) => topic));
    controller.elect(otherId, 0, { leader: 1 });
    return partitions.map(() => Promise.resolve<ErrorCode>(ErrorCode.NONE));
  };
  const writer = writerOf(new Peer(2), { nodeId: 1, markers: { write } }, controller);
  const partitions = new Map(Object.entries({ t: [0], u: [0] }));
  await new Promise((onWritten) => writer.write({ ...jobOf({ isCancelled: () => false, onWritten }), partitions }));
  expect(seen).toEqual(['t', 'u']);
});

test('a queued marker is not sent after the coordinator was replaced', async () => {
  const time = new VirtualTime();
  const controller = new TestController();
  controller.createTopic({ name: 't', topicId, replicas: [[1]] });
  const response = Promise.withResolvers<never>();
  let requests = 0;
  const send = (): Promise<never> => {
    requests++;
    return response.promise;
  };
  const writer = new MarkerWriter({
    world: { ...world, clock: time.clock, timers: time.timers },
    logger: silentLogger,
    peers: { to: () => ({ send, close: () => undefined }) },
    image: () => controller.image,
    timeoutMs: 1000,
    here: { nodeId: 2, markers: { write: () => [] } },
  });
  let isReplaced = false;
  for (let i = 0; i < 2; i++) {
    writer.write(jobOf({ isCancelled: () => isReplaced, onWritten: () => undefined }));
    await time.advance(10);
  }
  isReplaced = true;
  response.reject(new Error('timed out'));
  await time.advance(100);
  expect(requests).toBe(1);
});

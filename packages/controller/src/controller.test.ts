import { setImmediate } from 'node:timers/promises';
import { Chunks, zeroUuid } from '@tidelog/base';
import { decodeRecord, encodeRecord } from '@tidelog/metadata';
import { bind, handler } from '@tidelog/net';
import {
  AlterClientQuotas,
  AlterUserScramCredentials,
  CreateTopics,
  DefaultPrincipalData,
  DescribeCluster,
  Envelope,
  ErrorCode,
  RemoveRaftVoter,
  RequestHeader,
  ResponseHeader,
  UpdateFeatures,
} from '@tidelog/protocol';
import { describe, expect, it, vi } from 'vitest';
import { ShellHarness } from './testing/shell-harness.ts';

/** Broker 1 runs in the controller's process. */
async function active(brokerId = 1): Promise<ShellHarness> {
  const harness = new ShellHarness();
  harness.quorum.lead();
  await harness.bringUp(brokerId);
  return harness;
}

/** Returns true if the promise has already settled. */
async function isSettled(promise: Promise<unknown>): Promise<boolean> {
  const pending = Symbol('pending');
  await Promise.resolve();
  await Promise.resolve();
  return (await Promise.race([promise, Promise.resolve(pending)])) !== pending;
}

describe('Controller', () => {
  it('bootstraps a new cluster with the highest supported feature levels', () => {
    const { controller, quorum } = new ShellHarness();
    quorum.lead();
    expect(controller.isActive).toBe(true);
    expect(Object.fromEntries(controller.image.features)).toEqual({
      'metadata.version': 33,
      'group.version': 1,
      'share.version': 2,
      'offset.gaps.version': 1,
      'transaction.version': 2,
      'eligible.leader.replicas.version': 1,
    });
    expect(controller.image.configs.clusterDefault().get('min.insync.replicas')).toBe('1');
  });

  it('rejects a request with more than 10,000 quota or credential changes', async () => {
    const harness = await active();
    const names = Array.from({ length: 10_001 }, (_, i) => `u${i}`);
    const deletions = names.map((name) => ({ name, mechanism: 1 }));
    const { results } = await harness.send(AlterUserScramCredentials, { deletions, upsertions: [] });
    const entries = names.map((entityName) => ({ entity: [{ entityType: 'user', entityName }], ops: [] }));
    const quotas = await harness.send(AlterClientQuotas, { entries, validateOnly: false });
    expect([results[0]?.errorCode, quotas.entries[0]?.errorCode]).toEqual([
      ErrorCode.POLICY_VIOLATION,
      ErrorCode.POLICY_VIOLATION,
    ]);
  });

  it('returns NOT_CONTROLLER while it is a standby', async () => {
    const harness = new ShellHarness();
    expect((await harness.createTopic('t')).topics[0]?.errorCode).toBe(ErrorCode.NOT_CONTROLLER);
    expect((await harness.register(1)).errorCode).toBe(ErrorCode.NOT_CONTROLLER);
  });

  it('queues requests that arrive between its election and its activation', async () => {
    const harness = new ShellHarness();
    harness.quorum.win();
    const registered = harness.register(1);
    expect(await isSettled(registered)).toBe(false);
    harness.quorum.announce();
    await Promise.resolve();
    harness.quorum.commit();
    expect((await registered).errorCode).toBe(ErrorCode.NONE);
  });

  it('fails queued requests if it loses leadership before activation', async () => {
    const harness = new ShellHarness();
    harness.quorum.win();
    const registered = harness.register(1);
    harness.quorum.follow();
    expect((await registered).errorCode).toBe(ErrorCode.NOT_CONTROLLER);
  });

  it('responds only after the records are committed', async () => {
    const harness = await active();
    const created = harness.createTopic('t');
    expect(await isSettled(created)).toBe(false);
    expect(harness.controller.image.topics.get('t')).toBeUndefined();
    harness.quorum.commit();
    expect((await created).topics[0]?.errorCode).toBe(ErrorCode.NONE);
    expect(harness.controller.image.topics.get('t')).toBeDefined();
  });

  it('upgrades kraft.version through Raft and responds after the commit', async () => {
    const harness = await active();
    harness.quorum.kraftVersion = 0;
    const update = (maxVersionLevel: number): ReturnType<typeof harness.send<typeof UpdateFeatures>> => {
      const featureUpdates = [{ feature: 'kraft.version', maxVersionLevel, upgradeType: 1, allowDowngrade: false }];
      return harness.send(UpdateFeatures, { timeoutMs: 1000, featureUpdates, validateOnly: false });
    };
    const raised = update(1);
    expect(await isSettled(raised)).toBe(false);
    harness.quorum.commit();
    expect(await raised).toMatchObject({ errorCode: ErrorCode.NONE });
    expect(harness.quorum.kraftVersion).toBe(1);
    expect(await update(0)).toMatchObject({ errorCode: ErrorCode.INVALID_UPDATE_VERSION });
  });

  it('validates a request against uncommitted state and responds after that state commits', async () => {
    const harness = await active();
    const first = harness.createTopic('t');
    const second = harness.createTopic('t');
    expect(await isSettled(second)).toBe(false);
    harness.quorum.commit();
    expect((await first).topics[0]?.errorCode).toBe(ErrorCode.NONE);
    expect((await second).topics[0]?.errorCode).toBe(ErrorCode.TOPIC_ALREADY_EXISTS);
  });

  it('discards uncommitted changes when it loses leadership', async () => {
    const harness = await active();
    const created = harness.createTopic('t');
    harness.quorum.follow();
    expect((await created).topics[0]?.errorCode).toBe(ErrorCode.NOT_CONTROLLER);
    harness.quorum.lead();
    const again = harness.createTopic('t');
    harness.quorum.commit();
    expect((await again).topics[0]?.errorCode).toBe(ErrorCode.NONE);
  });

  it('steps down when an append is rejected', async () => {
    const harness = await active();
    const created = harness.createTopic('t');
    harness.quorum.loseSilently();
    expect((await harness.createTopic('u')).topics[0]?.errorCode).toBe(ErrorCode.NOT_CONTROLLER);
    expect((await created).topics[0]?.errorCode).toBe(ErrorCode.NOT_CONTROLLER);
    expect(harness.controller.isActive).toBe(false);
  });

  it('replays records from another controller and uses them after becoming active', async () => {
    const harness = await active();
    harness.quorum.follow();
    const topicId = 'KAFKAKAFKAKAFKAKAFKAKA';
    harness.quorum.commitFromElsewhere([encodeRecord({ type: 'topic', name: 'theirs', topicId })]);
    expect(harness.controller.image.topics.get('theirs')?.id).toBe(topicId);
    harness.quorum.lead();
    const created = harness.createTopic('theirs');
    harness.quorum.commit();
    expect((await created).topics[0]?.errorCode).toBe(ErrorCode.TOPIC_ALREADY_EXISTS);
  });

  it('fences a broker after broker.session.timeout.ms without a heartbeat', async () => {
    const harness = await active();
    harness.world.pass(8999);
    harness.quorum.commit();
    expect(harness.controller.image.cluster.broker(1)?.fenced).toBe(false);
    harness.world.pass(1);
    harness.quorum.commit();
    expect(harness.controller.image.cluster.broker(1)?.fenced).toBe(true);
  });

  it('updates at most 500 partitions per event loop iteration when it fences a broker', async () => {
    const harness = await active();
    void harness.createTopic('many', 2000);
    harness.world.pass(8999);
    const before = harness.quorum.endOffset;
    harness.world.workMs = 10;
    harness.world.pass(1);
    expect(harness.quorum.endOffset - before).toBe(500);
    // `pass` has also started the next iteration, whose batch runs in a microtask.
    await setImmediate();
    expect(harness.quorum.endOffset - before).toBe(1000);
  });

  it('fences a broker that sends no heartbeat within the grace period after a failover', async () => {
    const harness = await active(2);
    harness.world.pass(8000);
    harness.quorum.follow();
    harness.quorum.lead();
    harness.world.pass(900);
    harness.quorum.commit();
    expect(harness.controller.image.cluster.broker(2)?.fenced).toBe(false);
    harness.world.pass(200);
    harness.quorum.commit();
    expect(harness.controller.image.cluster.broker(2)?.fenced).toBe(true);
  });

  it('does not fence brokers after its own process has stalled', async () => {
    const harness = await active();
    harness.world.pass(1000);
    harness.world.pause(30_000);
    harness.quorum.commit();
    expect(harness.controller.image.cluster.broker(1)?.fenced).toBe(false);
  });

  it('fences a broker that disconnects and does not reconnect', async () => {
    const harness = await active(2);
    harness.disconnect(2);
    harness.world.pass(1000);
    harness.quorum.commit();
    expect(harness.controller.image.cluster.broker(2)?.fenced).toBe(true);
  });

  it.each(['disconnects', 'misses a failover'])('gives its own broker a full session if that %s', async (event) => {
    const harness = await active();
    if (event === 'disconnects') harness.disconnect(1);
    else {
      harness.quorum.follow();
      harness.quorum.lead();
    }
    const isFencedAfter = (ms: number) => {
      harness.world.pass(ms);
      harness.quorum.commit();
      return harness.controller.image.cluster.broker(1)?.fenced;
    };
    expect([isFencedAfter(8999), isFencedAfter(1)]).toEqual([false, true]);
  });

  it('does not fence a broker that reconnects within the grace period', async () => {
    const harness = await active(2);
    const { cluster } = harness.controller.image;
    harness.disconnect(2);
    harness.world.pass(400);
    await harness.heartbeat(2, cluster.brokerEpoch(2));
    harness.world.pass(2000);
    harness.quorum.commit();
    expect(harness.controller.image.cluster.broker(2)?.fenced).toBe(false);
  });

  describe('when two brokers on other nodes stop sending heartbeats', () => {
    async function afterSilence(harness: ShellHarness): Promise<{ isActive: boolean; fenced: unknown[] }> {
      harness.quorum.lead();
      for (const id of [2, 3]) {
        const broker = harness.controller.image.cluster.broker(id);
        await (broker === undefined ? harness.bringUp(id) : harness.heartbeat(id, broker.epoch));
      }
      harness.world.pass(9000);
      harness.quorum.commit();
      const { isActive, image } = harness.controller;
      return { isActive, fenced: [2, 3].map((id) => image.cluster.broker(id)?.fenced) };
    }

    it('resigns instead of fencing them, but fences them if it is elected again', async () => {
      const harness = new ShellHarness();
      expect(await afterSilence(harness)).toEqual({ isActive: false, fenced: [false, false] });
      expect(await afterSilence(harness)).toEqual({ isActive: true, fenced: [true, true] });
    });

    it('also resigns as the quorum leader, so that another controller can be elected', async () => {
      const harness = new ShellHarness();
      const follow = vi.spyOn(harness.quorum, 'follow');
      await afterSilence(harness);
      expect(follow).toHaveBeenCalledOnce();
    });

    it('fences them if self.healing.enable is false', async () => {
      const harness = new ShellHarness({ 'self.healing.enable': false });
      expect(await afterSilence(harness)).toEqual({ isActive: true, fenced: [true, true] });
    });
  });

  it.each([
    { slow: [1], seconds: 10, isActive: true },
    { slow: [1], seconds: 11, isActive: false },
    { slow: [1, 2], seconds: 30, isActive: true },
    { slow: [3], seconds: 30, isActive: true },
  ])('resigns only if its own node alone keeps delaying a broker: %j', async ({ slow, seconds, isActive }) => {
    const harness = new ShellHarness();
    harness.quorum.lead();
    const epoch = await harness.bringUp(2);
    for (let second = 0; second < seconds; second++) {
      await harness.heartbeat(2, epoch, slow);
      harness.world.pass(1000);
    }
    expect(harness.controller.isActive).toBe(isActive);
  });

  describe('after a broker disconnects', () => {
    async function isFencedEarly(listens: { before: boolean; after: boolean }): Promise<boolean | undefined> {
      const harness = await active();
      const pass = async (ms: number): Promise<void> => {
        for (let passed = 0; passed < ms; passed += 10) await setImmediate(harness.world.pass(10));
      };
      await harness.bringUp(2);
      if (listens.before) harness.world.listening.add('localhost:9092');
      await pass(200);
      if (!listens.after) harness.world.listening.clear();
      harness.disconnect(2);
      await pass(300);
      harness.quorum.commit();
      return harness.controller.image.cluster.broker(2)?.fenced;
    }

    it('fences it before the grace period ends if its listener refuses connections', async () => {
      expect(await isFencedEarly({ before: true, after: false })).toBe(true);
    });

    it('does not fence it early if its listener still accepts connections', async () => {
      expect(await isFencedEarly({ before: true, after: true })).toBe(false);
    });

    it('waits for the grace period if its advertised address was never reachable', async () => {
      expect(await isFencedEarly({ before: false, after: false })).toBe(false);
    });
  });

  it('includes only committed records in a snapshot', async () => {
    const harness = await active();
    const created = harness.createTopic('t');
    const end = harness.quorum.endOffset;
    harness.quorum.requestSnapshot();
    const [before] = harness.quorum.snapshots;
    expect(before?.values.map(decodeRecord).some(({ type }) => type === 'topic')).toBe(false);
    harness.quorum.commit();
    await created;
    harness.quorum.requestSnapshot();
    const after = harness.quorum.snapshots[1];
    expect(after?.offset).toBe(end);
    expect(after?.values.map(decodeRecord).some(({ type }) => type === 'topic')).toBe(true);
  });

  it('stops the node when a committed record cannot be replayed', () => {
    const harness = new ShellHarness();
    const change = { type: 'partitionChange', topicId: 'KAFKAKAFKAKAFKAKAFKAKA', partitionId: 0, isr: [] } as const;
    harness.quorum.commitFromElsewhere([encodeRecord(change)]);
    expect(harness.fatal).toHaveLength(1);
  });

  it('lists the controllers in a DescribeCluster response', async () => {
    const harness = await active();
    const request = { includeClusterAuthorizedOperations: true, endpointType: 2, includeFencedBrokers: false };
    const { controllerId, brokers, clusterAuthorizedOperations } = await harness.send(DescribeCluster, request);
    expect(controllerId).toBe(1);
    // All cluster operations: CREATE (bit 5) and ALTER through IDEMPOTENT_WRITE (bits 7 to 12).
    expect(clusterAuthorizedOperations).toBe(0b1_1111_1010_0000);
    expect(brokers?.map(({ brokerId, host }) => [brokerId, host])).toEqual([
      [1, 'one'],
      [2, 'two'],
    ]);
    const wrong = await harness.send(DescribeCluster, { ...request, endpointType: 1 });
    expect(wrong.errorCode).toBe(ErrorCode.MISMATCHED_ENDPOINT_TYPE);
  });
});

describe('Envelope', () => {
  function seal(name: string, apiKey = CreateTopics.key): Buffer {
    const header = { requestApiKey: apiKey, requestApiVersion: 7, correlationId: 77, clientId: 'c' };
    const topic = { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    const body = CreateTopics.request.encode({ topics: [topic], timeoutMs: 1, validateOnly: false }, 7);
    return Chunks.join([RequestHeader.encode(header, 2), body]).toBuffer();
  }
  const principal = { type: 'User', name: 'alice', tokenAuthenticated: false };
  const requestPrincipal = Buffer.concat([Buffer.alloc(2), DefaultPrincipalData.encode(principal, 0).toBuffer()]);
  const clientHostAddress = Buffer.from([10, 0, 0, 1]);

  it('handles the embedded request and returns its complete response', async () => {
    const harness = await active();
    const pending = harness.send(Envelope, { requestData: seal('t'), requestPrincipal, clientHostAddress });
    harness.quorum.commit();
    const { errorCode, responseData } = await pending;
    expect(errorCode).toBe(ErrorCode.NONE);
    const bytes = Chunks.of(responseData ?? Buffer.alloc(0));
    const { value, end } = ResponseHeader.decodePrefix(bytes, 1, 0);
    expect(value.correlationId).toBe(77);
    expect(CreateTopics.response.decode(bytes, 7, end).topics[0]).toMatchObject({ name: 't', errorCode: 0 });
  });

  it("handles the embedded request with the client's identity, and without the broker's privileges", async () => {
    const contexts: object[] = [];
    const authorize = (context: object): boolean => contexts.push(context) > 0;
    const harness = new ShellHarness({}, [], { authorizer: { allowsAll: false, authorize, authorizeAny: authorize } });
    harness.quorum.lead();
    const byToken = DefaultPrincipalData.encode({ ...principal, tokenAuthenticated: true }, 0).toBuffer();
    const sender = { requestPrincipal: Buffer.concat([Buffer.alloc(2), byToken]), clientHostAddress };
    const pending = harness.send(Envelope, { requestData: seal('t'), ...sender });
    harness.quorum.commit();
    await pending;
    const expected = { principal: 'User:alice', remoteAddress: '10.0.0.1', isByToken: true, isPrivileged: false };
    expect(contexts.at(-1)).toMatchObject(expected);
  });

  it('fails the envelope with NOT_CONTROLLER if leadership is lost during the request', async () => {
    const harness = await active();
    const pending = harness.send(Envelope, { requestData: seal('t'), requestPrincipal, clientHostAddress });
    harness.quorum.follow();
    expect(await pending).toEqual({ errorCode: ErrorCode.NOT_CONTROLLER, responseData: null });
  });

  it('returns the RemoveRaftVoter response of a leader that removed itself', async () => {
    const removal = handler(RemoveRaftVoter, [0, 0], () => {
      harness.quorum.follow();
      return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, errorMessage: null };
    });
    const harness = new ShellHarness({}, [bind(removal, undefined)]);
    harness.quorum.lead();
    const header = { requestApiKey: RemoveRaftVoter.key, requestApiVersion: 0, correlationId: 77, clientId: 'c' };
    const body = RemoveRaftVoter.request.encode({ clusterId: null, voterId: 1, voterDirectoryId: zeroUuid }, 0);
    const requestData = Chunks.join([RequestHeader.encode(header, 2), body]).toBuffer();
    const { errorCode, responseData } = await harness.send(Envelope, {
      requestData,
      requestPrincipal,
      clientHostAddress,
    });
    expect(errorCode).toBe(ErrorCode.NONE);
    const bytes = Chunks.of(responseData ?? Buffer.alloc(0));
    const { end } = ResponseHeader.decodePrefix(bytes, 1, 0);
    expect(RemoveRaftVoter.response.decode(bytes, 0, end)).toMatchObject({ errorCode: ErrorCode.NONE });
  });

  it.each([
    ['an API that cannot be forwarded', { requestData: seal('t', 63) }, ErrorCode.INVALID_REQUEST],
    ['data shorter than a request header', { requestData: Buffer.alloc(3) }, ErrorCode.INVALID_REQUEST],
    ['a truncated request', { requestData: seal('t').subarray(0, 20) }, ErrorCode.INVALID_REQUEST],
    ['a missing principal', { requestPrincipal: null }, ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE],
    ['a malformed principal', { requestPrincipal: Buffer.alloc(4) }, ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE],
    ['an invalid client address', { clientHostAddress: Buffer.alloc(5) }, ErrorCode.INVALID_REQUEST],
  ])('rejects %s', async (_case, part, errorCode) => {
    const harness = await active();
    const whole = { requestData: seal('t'), requestPrincipal, clientHostAddress, ...part };
    expect(await harness.send(Envelope, whole)).toEqual({ errorCode, responseData: null });
  });

  it('rejects an envelope that is not from a broker', async () => {
    const harness = await active();
    const request = { requestData: seal('t'), requestPrincipal, clientHostAddress };
    const { errorCode } = await harness.send(Envelope, request, { isPrivileged: false });
    expect(errorCode).toBe(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
  });
});

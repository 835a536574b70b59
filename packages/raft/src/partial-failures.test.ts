/** Three voters with default timeouts, in virtual time. One of them has a faulty disk or faulty links. */
import { MemoryDisk, must, type DiskErrorCode } from '@tidelog/base';
import { expect, test } from 'vitest';
import type { FixtureOptions } from './testing/node-fixture.ts';
import { Quorum, staticVoters, type Member } from './testing/test-quorum.ts';
import type { Transport } from './transport.ts';

type Loss = 'request' | 'response' | undefined;

class FaultyQuorum {
  readonly #quorum = new Quorum(staticVoters(1, 2, 3), {});
  readonly time = this.#quorum.time;
  /** The duration of each asynchronous disk operation, by node ID. */
  readonly diskDelayMs = new Map<number, number>();
  /** The time that each response spends on the network. */
  responseDelayMs = 0;
  lose: (call: { from: number; to: number; api: string; responseBytes: number }) => Loss = () => undefined;
  /** The requests that were sent and the responses that were received before their epoch was on the sender's disk. */
  readonly premature: string[] = [];
  #nextValue = 0;

  static async start(options: Partial<FixtureOptions> = {}): Promise<FaultyQuorum> {
    const quorum = new FaultyQuorum();
    const opening = Promise.all([1, 2, 3].map((id) => quorum.#open(id, options)));
    await quorum.time.advance(3000);
    await opening;
    return quorum;
  }

  get members(): Member[] {
    return [...this.#quorum.members.values()];
  }

  /** The members whose listeners were told that they lead. */
  get active(): Member[] {
    return this.members.filter(({ recorder }) => recorder.leaders.at(-1)?.isLeader === true);
  }

  get leader(): Member {
    return must(this.active.toSorted((a, b) => epochOf(b) - epochOf(a))[0], 'there is no leader');
  }

  /** Appends a record on the leader and returns whether it is committed after `ms`. */
  async commits(ms: number, bytes = 0): Promise<boolean> {
    const { leader } = this;
    const value = String(this.#nextValue++).padEnd(bytes);
    leader.fixture.node.append([Buffer.from(value)], { epoch: epochOf(leader) });
    await this.time.advance(ms);
    return leader.recorder.values.includes(value);
  }

  /** Checks that another voter leads, and that it commits records in the same epoch for the next 20 seconds. */
  async expectStableSuccessorOf(faulty: Member): Promise<void> {
    const { leader } = this;
    const epoch = epochOf(leader);
    expect(this.active.map(({ id }) => id)).not.toContain(faulty.id);
    for (let n = 0; n < 10; n++) expect(await this.commits(2000)).toBe(true);
    expect([this.leader.id, epochOf(this.leader)]).toEqual([leader.id, epoch]);
    expect(this.members.flatMap(({ fixture }) => fixture.failures)).toEqual([]);
    expect(this.premature).toEqual([]);
  }

  #open(id: number, options: Partial<FixtureOptions>): Promise<Member> {
    const disk = new MemoryDisk({
      defer: (complete) => {
        const delayMs = this.diskDelayMs.get(id);
        if (delayMs === undefined) queueMicrotask(complete);
        else this.time.timers.after(delayMs, complete);
      },
    });
    return this.#quorum.open(id, disk, { ...options, transport: this.#transportOf(id) });
  }

  #transportOf(from: number): Transport {
    return {
      send: async (call) => {
        const { api, to, request } = call;
        const link = { from, to: to.nodeId, api: api.name };
        const lost = new Promise<never>(() => undefined);
        await new Promise<void>((resolve) => this.time.timers.after(1, resolve));
        this.#checkDurable(from, request);
        if (this.lose({ ...link, responseBytes: 0 }) === 'request') return lost;
        const response = await this.#quorum.transport.send(call);
        if (api.name === 'Vote') this.#checkDurable(to.nodeId, response);
        if (this.responseDelayMs > 0)
          await new Promise<void>((resolve) => this.time.timers.after(this.responseDelayMs, resolve));
        const responseBytes = api.response.encode(response, api.latestStable).byteLength;
        return this.lose({ ...link, responseBytes }) === 'response' ? lost : response;
      },
    };
  }

  #checkDurable(id: number, message: unknown): void {
    const text = JSON.stringify(message);
    const epoch = Number(/"(?:replica|leader|currentLeader)Epoch":(\d+)/.exec(text)?.[1] ?? 0);
    const { disk } = this.#quorum.members.get(id)?.world ?? {};
    if (disk === undefined || epoch === 0) return;
    const path = '/a/__cluster_metadata-0/quorum-state';
    const stored = disk.stat(path) && /"leaderEpoch":(\d+)/.exec(disk.readFile(path).toString())?.[1];
    if (Number(stored ?? 0) < epoch) this.premature.push(`node ${id}: ${text}`);
  }
}

const epochOf = ({ fixture }: Member): number => fixture.node.state().leaderEpoch;
const hungMs = 1e9;

function failWrites({ world }: Member, code: DiskErrorCode, paths = /./): void {
  world.disk.fault = (operation, path) => (operation !== 'read' && paths.test(path) ? code : undefined);
}

test.each([
  ['hangs', hungMs],
  ['is slow', 2500],
])('a leader whose disk %s hands over within 3 seconds and tracks its successor', async (_, delayMs) => {
  const quorum = await FaultyQuorum.start();
  const faulty = quorum.leader;
  quorum.diskDelayMs.set(faulty.id, delayMs);
  await quorum.commits(3000);
  await quorum.expectStableSuccessorOf(faulty);
  expect(faulty.fixture.node.state().diskFault).toMatchObject({ kind: 'stalled' });
  expect(faulty.fixture.node.leaderEndpoint()?.nodeId).toBe(quorum.leader.id);
});

test.each([
  ['is full', 'ENOSPC', 'full'],
  ['is read-only', 'EACCES', 'failed'],
  ['returns I/O errors', 'EIO', 'failed'],
] as const)('a leader whose disk %s hands over at once, keeps running and reports it', async (_, code, kind) => {
  const quorum = await FaultyQuorum.start();
  const faulty = quorum.leader;
  failWrites(faulty, code);
  await quorum.commits(1000);
  await quorum.expectStableSuccessorOf(faulty);
  expect(faulty.fixture.node.state()).toMatchObject({ isLeaderConfirmed: false, diskFault: { kind } });
  expect(faulty.fixture.node.leaderEndpoint()?.nodeId).toBe(quorum.leader.id);
  await faulty.fixture.node.shutdown();
});

test.each(['ENOSPC', 'EACCES'] as const)(
  'a deposed leader that cannot write quorum-state (%s) steps down, and rejoins once it can',
  async (code) => {
    const quorum = await FaultyQuorum.start();
    const faulty = quorum.leader;
    failWrites(faulty, code, /quorum-state/);
    quorum.lose = ({ to, api }) => (to === faulty.id && api === 'Fetch' ? 'response' : undefined);
    await quorum.time.advance(4000);
    quorum.lose = () => undefined;
    await quorum.expectStableSuccessorOf(faulty);
    faulty.world.disk.fault = undefined;
    await quorum.expectStableSuccessorOf(faulty);
    expect(faulty.fixture.node.state().diskFault).toBeUndefined();
    expect(faulty.recorder.values).toEqual(quorum.leader.recorder.values);
  },
);

test.each([2500, hungMs])('a follower whose disk needs %i ms does not disrupt the leader', async (delayMs) => {
  const quorum = await FaultyQuorum.start();
  const faulty = must(quorum.members.find((member) => member !== quorum.leader));
  quorum.diskDelayMs.set(faulty.id, delayMs);
  await quorum.expectStableSuccessorOf(faulty);
});

test.each<[string, (call: Parameters<FaultyQuorum['lose']>[0], id: number) => Loss]>([
  [
    'all packets that it sends',
    ({ from, to }, id) => {
      if (from === id) return 'request';
      return to === id ? 'response' : undefined;
    },
  ],
  [
    'all packets that it receives',
    ({ from, to }, id) => {
      if (to === id) return 'request';
      return from === id ? 'response' : undefined;
    },
  ],
  ['its large responses', ({ to, responseBytes }, id) => (to === id && responseBytes > 1500 ? 'response' : undefined)],
  ['inbound Fetch requests', ({ to, api }, id) => (to === id && api === 'Fetch' ? 'request' : undefined)],
])('the followers replace a leader that loses %s within 4 seconds', async (_, lose) => {
  const quorum = await FaultyQuorum.start();
  const faulty = quorum.leader;
  quorum.lose = (call) => lose(call, faulty.id);
  await quorum.commits(4000, 2000);
  await quorum.expectStableSuccessorOf(faulty);
});

test.each([1000, 2500, 6000])('the leader stays if every disk needs %i ms for each operation', async (delayMs) => {
  const quorum = await FaultyQuorum.start();
  const epoch = epochOf(quorum.leader);
  for (const { id } of quorum.members) quorum.diskDelayMs.set(id, delayMs);
  for (let n = 0; n < 3; n++) expect(await quorum.commits(6 * delayMs)).toBe(true);
  expect(quorum.members.map(epochOf)).toEqual([epoch, epoch, epoch]);
});

test('an election on slow disks sends no message before its epoch is durable', async () => {
  const quorum = await FaultyQuorum.start();
  const former = quorum.leader;
  for (const { id } of quorum.members) quorum.diskDelayMs.set(id, 100 + 50 * id);
  former.fixture.node.resign({ epoch: epochOf(former), reason: 'test' });
  await quorum.time.advance(10_000);
  expect(await quorum.commits(2000)).toBe(true);
  expect(quorum.premature).toEqual([]);
});

test.each([1000, 2500, 4000])('an election ends if every disk needs %i ms for each operation', async (delayMs) => {
  const quorum = await FaultyQuorum.start();
  const former = quorum.leader;
  const epoch = epochOf(former);
  for (const { id } of quorum.members) quorum.diskDelayMs.set(id, delayMs + 10 * id);
  former.fixture.node.resign({ epoch, reason: 'test' });
  await quorum.time.advance(30 * delayMs);
  expect(await quorum.commits(10 * delayMs)).toBe(true);
  expect(epochOf(quorum.leader)).toBe(epoch + 1);
  expect(quorum.premature).toEqual([]);
});

test('a candidate that one voter rejects waits for the vote that another voter is persisting', async () => {
  const quorum = await FaultyQuorum.start();
  const former = quorum.leader;
  const epoch = epochOf(former);
  // Both successors become candidates and reject each other. The former leader has the deciding vote.
  for (const { id } of quorum.members) quorum.diskDelayMs.set(id, id === former.id ? 150 : 50);
  former.fixture.node.resign({ epoch, reason: 'test' });
  await quorum.time.advance(550);
  expect(quorum.members.map(epochOf)).toEqual([epoch + 1, epoch + 1, epoch + 1]);
});

test('candidates that split the vote do not wait for a former leader that has stopped responding', async () => {
  const quorum = await FaultyQuorum.start({ config: { requestTimeoutMs: 10_000 } });
  const former = quorum.leader;
  const epoch = epochOf(former);
  // Both followers fetch this record at the same time, so their fetch timeouts expire together.
  expect(await quorum.commits(100)).toBe(true);
  quorum.lose = ({ from, to }) => (from === former.id || to === former.id ? 'request' : undefined);
  quorum.responseDelayMs = 5;
  await quorum.time.advance(2800);
  expect(epochOf(quorum.leader)).toBeGreaterThan(epoch + 1);
});

test('candidates that split the vote during a disk stall do not wait for a lost leader afterward', async () => {
  const quorum = await FaultyQuorum.start();
  const former = quorum.leader;
  expect(await quorum.commits(100)).toBe(true);
  quorum.lose = ({ from, to }) => (from === former.id || to === former.id ? 'request' : undefined);
  quorum.responseDelayMs = 5;
  for (const { id } of quorum.members) quorum.diskDelayMs.set(id, 8000);
  await quorum.time.advance(4000);
  quorum.diskDelayMs.clear();
  await quorum.time.advance(8000);
  await quorum.expectStableSuccessorOf(former);
});

test('every voter syncs and applies the log after an election on slow disks', async () => {
  const quorum = await FaultyQuorum.start();
  const former = quorum.leader;
  for (const { id } of quorum.members) quorum.diskDelayMs.set(id, 100 + 50 * id);
  former.fixture.node.resign({ epoch: epochOf(former), reason: 'test' });
  await quorum.time.advance(10_000);
  expect(await quorum.commits(15_000)).toBe(true);
  for (const { fixture, recorder } of quorum.members) {
    expect(fixture.node.state().diskFault).toBeUndefined();
    expect(recorder.values).toEqual(quorum.leader.recorder.values);
  }
});

test('a leader with a stalled disk stays if the other voters cannot elect a successor', async () => {
  const quorum = await FaultyQuorum.start();
  const { leader } = quorum;
  const lost = must(quorum.members.find((member) => member !== leader));
  quorum.lose = ({ from, to }) => (from === lost.id || to === lost.id ? 'request' : undefined);
  quorum.diskDelayMs.set(leader.id, 5000);
  expect(await quorum.commits(30_000)).toBe(true);
  expect(quorum.leader).toBe(leader);
});

test('with self-healing disabled, a leader keeps a hung disk and stops when the disk fails', async () => {
  const hung = await FaultyQuorum.start({ isHealingEnabled: false });
  const { leader } = hung;
  hung.diskDelayMs.set(leader.id, hungMs);
  await hung.commits(10_000);
  expect(hung.leader).toBe(leader);

  const failed = await FaultyQuorum.start({ isHealingEnabled: false });
  const faulty = failed.leader;
  failWrites(faulty, 'EIO');
  await failed.commits(1000);
  expect(faulty.fixture.failures).toHaveLength(1);
});

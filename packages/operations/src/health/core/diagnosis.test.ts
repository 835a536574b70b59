/** The ambiguous cases of the health model. The CLI's health-model.integration.test.ts covers real clusters. */
import { failureDomains, runSteps } from '@tidelog/base';
import { describe, expect, test } from 'vitest';
import { examineCluster, type AddressReport } from '../examine.ts';
import { finding, redacted } from './causes.ts';
import { abridged, diagnose, diagnoseNode } from './diagnosis.ts';
import type { Examination, ExaminedBroker } from './examination.ts';
import type { DirectoryReport, NodeReport, RemoteReport } from './node-report.ts';
import { summarizePartitions } from './partition-summary.ts';
import type { ProbeResult } from './probe.ts';
import { remoteStorageOf } from './remote-storage.ts';

const ids = [1, 2, 3];
const ok = { kind: 'ok' } as const;
const timeout = { kind: 'timeout' } as const;
const addressOf = (id: number) => ({ host: `kafka-${id}`, port: 9092 });
const settings = { 'offsets.topic.replication.factor': 3, 'min.insync.replicas': 2, 'default.replication.factor': 3 };
const metadata = {
  offset: 9,
  partitions: runSteps(summarizePartitions([], () => 1)),
  internalTopics: {},
  settings,
  addressProblems: [],
};

const progress = { commits: [], firstFetches: [], responses: [] };

/** `probes` has the results of the node's probes of the other nodes, which succeed by default. */
function report(nodeId: number, more: Partial<NodeReport> = {}, probes: Record<number, ProbeResult> = {}): NodeReport {
  const peers = ids.map((id) => ({
    id,
    address: addressOf(id),
    probe: id === nodeId ? undefined : (probes[id] ?? ok),
  }));
  const lists = { directories: [], corruptReplicas: [], reassignments: [], transactions: [], heldPartitions: [] };
  const others = { groups: [], throttledClients: [], certificates: [], recentLog: [] };
  const brokers = peers.map((peer) => ({ ...peer, isFenced: false }));
  const state = { nodeId, stallMs: 30_000, healingTimeoutMs: 4000, progress, brokerState: 'running', leaderId: 1 };
  return { ...state, voters: peers, brokers, metadata, ...lists, ...others, ...more };
}

function broker(id: number, more: Partial<ExaminedBroker> = {}): ExaminedBroker {
  return { id, address: addressOf(id), rack: null, isFenced: false, probe: ok, ...more };
}

function problems(change: Partial<Examination>): string[] {
  const bootstrap = [{ address: { host: 'kafka.example', port: 9092 }, probe: ok }];
  const healthy = { bootstrap, brokers: ids.map((id) => broker(id)), reports: ids.map((id) => report(id)) };
  return diagnose({ ...healthy, ...change }).map(({ cause, problem, remedy }) => `${cause}: ${problem} ${remedy}`);
}

test('a healthy cluster has no findings', () => {
  expect(problems({})).toEqual([]);
});

test.each<[ProbeResult, string]>([
  [{ kind: 'unknownHost' }, 'cannot be resolved'],
  [{ kind: 'connectionRefused' }, 'is not listening'],
  [{ kind: 'otherBroker' }, 'belongs to another broker'],
  [{ kind: 'otherCluster', clusterId: 'theirs' }, 'belongs to another cluster (theirs)'],
])('a broker that only its peers can reach has a wrong advertised listener: %o', (probe, text) => {
  const [found, ...others] = problems({
    brokers: [broker(1), broker(2), broker(3, { probe })],
    reports: [report(1), report(2)],
  });
  expect(found).toContain(`advertised-listener: Broker 3 is running but advertises kafka-3:9092, which ${text}`);
  expect(found).toContain('advertised.listeners of broker 3');
  expect(others).toEqual([]);
});

test.for<ProbeResult>([{ kind: 'connectionRefused' }, { kind: 'unknownHost' }, { kind: 'failed', message: 'reset' }])(
  'a broker that stops between the reports of two peers is down: %o',
  async (probe) => {
    const afterStop = (id: number): NodeReport => {
      const seen = report(id, {}, { 3: probe });
      return { ...seen, brokers: seen.brokers.map((one) => ({ ...one, wasReachable: true })) };
    };
    const early = [report(1)];
    const query = ({ host }: { host: string }): Promise<AddressReport> => {
      if (host === 'kafka-3') return Promise.resolve({ probe });
      const sent = host === 'kafka-1' ? (early.pop() ?? afterStop(1)) : afterStop(2);
      return Promise.resolve({ probe: ok, clusterId: 'c', brokers: ids.map((id) => broker(id)), report: sent });
    };
    const findings = diagnose(await examineCluster([addressOf(1)], query));
    expect(findings.map(({ cause, nodeId }) => `${cause} ${nodeId}`)).toEqual(['node-down 3']);
  },
);

test.for<{ state: string; seen: [ProbeResult, ProbeResult]; rounds: number }>([
  { state: 'healthy', seen: [ok, ok], rounds: 1 },
  { state: 'down', seen: [{ kind: 'connectionRefused' }, { kind: 'connectionRefused' }], rounds: 1 },
  { state: 'unreachable from one peer', seen: [ok, { kind: 'failed', message: 'reset' }], rounds: 2 },
])('a cluster with a broker that is $state gets $rounds round(s) of queries', async ({ seen, rounds }) => {
  const queried: number[] = [];
  const query = ({ host }: { host: string }): Promise<AddressReport> => {
    const id = Number(host.at(-1));
    queried.push(id);
    if (id === 3 && seen[0] !== ok) return Promise.resolve({ probe: seen[0] });
    const sent = report(id, {}, { 3: seen[id - 1] ?? ok });
    const peers = sent.brokers.map((one) => ({ ...one, wasReachable: true }));
    const brokers = ids.map((one) => broker(one));
    return Promise.resolve({ probe: ok, clusterId: 'c', brokers, report: { ...sent, brokers: peers } });
  };
  await examineCluster([addressOf(1)], query);
  expect(queried).toEqual(Array.from({ length: rounds }, () => ids).flat());
});

test('a broker without the controller role that is unreachable but never fenced is running', () => {
  const seen = (outlivedSession: boolean): string | undefined => {
    const { brokers, voters } = report(1, {}, { 3: { kind: 'connectionRefused' } });
    const view = { voters: voters.slice(0, 1), brokers: brokers.map((one) => ({ ...one, outlivedSession })) };
    return diagnoseNode(report(1, view))[0]?.cause;
  };
  expect([seen(false), seen(true)]).toEqual(['node-down', 'advertised-listener']);
});

test('a partition between two brokers that both reach the controller names both directions', () => {
  expect(problems({ reports: [report(1), report(2, {}, { 3: timeout }), report(3, {}, { 2: timeout })] })).toEqual([
    expect.stringContaining('network-partition: Node 2 is running, but node 3 cannot reach it'),
    expect.stringContaining('network-partition: Node 3 is running, but node 2 cannot reach it'),
  ]);
});

test.each([
  ['disk-full', { kind: 'full', detail: 'ENOSPC: quorum-state', remedy: 'free disk space' }],
  ['disk-failed', { kind: 'failed', detail: 'EACCES: quorum-state', remedy: 'make it writable' }],
  ['disk-hung', { kind: 'stalled', stalledMs: 3000 }],
] as const)('a node that has left the quorum because of its disk is reported as %s', (cause, fault) => {
  const faulty = report(3, { leaderId: -1, metadataDisk: { ...fault, path: '/metadata' } });
  expect(problems({ reports: [report(1), report(2), faulty] })).toEqual([
    expect.stringContaining(`${cause}: The metadata disk of node 3 (/metadata)`),
  ]);
});

test('a brief disk stall does not hide a network partition', () => {
  const metadataDisk = { kind: 'stalled', stalledMs: 500, path: '/metadata' } as const;
  const isolated = report(3, { leaderId: -1, metadataDisk }, { 1: timeout, 2: timeout });
  expect(problems({ reports: [report(1), report(2), isolated] })).toEqual([
    expect.stringContaining('network-partition: Node 3'),
  ]);
});

test('a leader that cannot reach a majority does not count as an active controller', () => {
  const closed = { kind: 'connectionRefused' } as const;
  expect(diagnoseNode(report(1, {}, { 2: closed, 3: closed }))[0]).toMatchObject({ cause: 'no-quorum' });
});

test('without permission for the reports, the state is unknown and a fenced broker is still reported', () => {
  const down = broker(3, { isFenced: true, probe: { kind: 'connectionRefused' } });
  const brokers = [broker(1, { noReport: 'denied' }), broker(2, { noReport: 'denied' }), down];
  expect(problems({ brokers, reports: [] })).toEqual([
    expect.stringMatching(/^node-down: Broker 3 is down/),
    expect.stringMatching(/^unknown: .*brokers 1 and 2 is unknown.*Describe and DescribeConfigs/),
  ]);
});

test('a transaction counts as hanging only if every coordinator has loaded and reported', () => {
  const heldPartitions = [{ partition: 'orders-0', producerId: 7, lastStableOffset: 5, heldMs: 60_000 }];
  const shards = (...loaded: number[]) => ({ transactionShards: { loaded, total: 3 } });
  const leader = report(1, { heldPartitions, ...shards(0) });
  const given = (third: NodeReport) => problems({ reports: [leader, report(2, shards(1)), third] });
  expect(given(report(3, shards(2)))).toEqual([expect.stringMatching(/^hanging-/)]);
  for (const third of [shards(), shards(1), {}])
    expect(given(report(3, third))).toEqual([expect.stringMatching(/^open-transaction/)]);
  expect(diagnoseNode(leader)).toMatchObject([{ cause: 'open-transaction' }]);
});

test.each<[string, Partial<NodeReport>, Partial<NodeReport>, string[]]>([
  ['is current', {}, {}, ['hanging-transaction']],
  ['has no quorum', { leaderId: -1 }, {}, []],
  ['is fenced', {}, { brokers: report(1).brokers.map((one) => ({ ...one, isFenced: one.id === 3 })) }, []],
  ['has stale metadata', {}, { metadata: { ...metadata, offset: 10, settledOffset: 10 } }, []],
  ['lags briefly', {}, { metadata: { ...metadata, offset: 10 } }, ['open-transaction']],
])('the findings about a transaction on a leader that %s', (_, own, others, expected) => {
  const heldPartitions = [{ partition: 'orders-0', producerId: 7, lastStableOffset: 5, heldMs: 60_000 }];
  const coordinator = report(1, { ...others, transactionShards: { loaded: [0], total: 1 } });
  const found = problems({ reports: [coordinator, report(2, others), report(3, { ...own, heldPartitions })] });
  expect(found.flatMap((one) => /^\w+-transaction/.exec(one) ?? [])).toEqual(expected);
});

test('brokers that have registered during the probes count for the internal topics', () => {
  expect(
    diagnoseNode(report(1, { brokers: [], metadata: { ...metadata, internalTopics: {}, brokerCount: 3 } })),
  ).toEqual([]);
});

test('too few brokers for an internal topic is an error unless the topic already exists', () => {
  const alone = (internalTopics: Record<string, number>): string[] => {
    const { brokers } = report(1);
    const view = { brokers: brokers.slice(0, 1), metadata: { ...metadata, internalTopics } };
    return diagnoseNode(report(1, view)).map(({ cause }) => cause);
  };
  expect([alone({}), alone({ __consumer_offsets: 0 })]).toEqual([['internal-topic'], []]);
});

test('a default replication factor below min.insync.replicas is a warning, not an error', () => {
  const changed = { ...metadata, settings: { ...settings, 'default.replication.factor': 1 } };
  expect(diagnoseNode(report(1, { metadata: changed }))).toMatchObject([
    { severity: 'warning', problem: expect.stringContaining('but default.replication.factor is 1') },
  ]);
});

test('a replica that a reassignment is adding does not make its partition under-replicated', () => {
  const partition = { leader: 1, replicas: [1, 2], isr: [1], addingReplicas: [2] };
  const summary = runSteps(summarizePartitions([{ name: 'orders', partitions: [[0, partition]] }], () => 1));
  expect(summary).toMatchObject({ underMinIsr: { count: 0 }, underReplicated: { count: 0 } });
});

test('a replica that a reassignment is adding does not raise the minimum ISR size, as on the leader', () => {
  const partition = { leader: 1, replicas: [1, 2], isr: [1], addingReplicas: [2] };
  const summary = runSteps(summarizePartitions([{ name: 'orders', partitions: [[0, partition]] }], () => 2));
  expect(summary.underMinIsr.count).toBe(0);
});

test('redaction removes the names of groups, and abridging counts the omitted findings', () => {
  const stalled = finding('group-offset-unchanged', 'Group secret is stalled.', { group: 'secret' });
  expect(JSON.stringify(redacted(stalled))).not.toContain('secret');
  expect(abridged([stalled, stalled, stalled], 1).map(({ problem }) => problem)).toEqual([
    'Group secret is stalled.',
    expect.stringContaining('2 more cases'),
  ]);
});

/** Returns the cause and the node of each finding. The reports in `changed` replace the healthy ones. */
function blamed(changed: readonly NodeReport[], more: Partial<Examination> = {}): string[] {
  const reports = ids.map((id) => changed.find(({ nodeId }) => nodeId === id) ?? report(id));
  const examination = { bootstrap: [], brokers: ids.map((id) => broker(id)), reports, ...more };
  return diagnose(examination).map(({ cause, nodeId }) => `${cause} ${nodeId}`);
}

const tested = { latencyMs: 5, pendingMs: 0 };
const directory = { path: '/data', isFull: false, usableBytes: 2 ** 30, pendingWriteMs: 0, writeTest: tested };
const failing = (code: string) => ({ writeTest: { ...tested, error: { code, message: code } } });

/** A report whose probes fail only at the broker listeners. */
const withBrokerProbes = (nodeId: number, probes: Record<number, ProbeResult>): NodeReport =>
  report(nodeId, { brokers: report(nodeId, {}, probes).brokers });

const diskFaults: [string, Partial<DirectoryReport>, string][] = [
  ['slow', { writeTest: { latencyMs: 3000, pendingMs: 1500 } }, 'disk-slow'],
  ['late in two tests in a row', { writeTest: { latencyMs: 1200, pendingMs: 1100 } }, 'disk-slow'],
  ['slow under load', { pendingWriteMs: 2500 }, 'disk-slow'],
  ['hung while idle', { writeTest: { ...tested, pendingMs: 12_000 } }, 'disk-hung'],
  ['hung in a read', { pendingReadMs: 12_000 }, 'disk-hung'],
  ['full', { isFull: true }, 'disk-full'],
  ['out of inodes', failing('ENOSPC'), 'disk-full'],
  ['read-only', failing('EACCES'), 'disk-failed'],
  ['unusable without file descriptors', failing('EMFILE'), 'descriptors-exhausted'],
];

test.each(diskFaults)('a disk that is %s is the only cause if its node has left the quorum', (_, fault, cause) => {
  expect(blamed([report(3, { leaderId: -1, directories: [{ ...directory, ...fault }] })])).toEqual([`${cause} 3`]);
});

test.each(diskFaults)('the brokers relay that the disk of a dedicated controller is %s', (_, fault, cause) => {
  const disks = { directories: [{ ...directory, ...fault }] };
  const relaying = report(1, { voters: [...report(1).voters, { id: 9, address: addressOf(9), probe: ok, disks }] });
  expect(blamed([relaying])).toEqual([`${cause} 9`]);
  // A node's own alerts are labeled with its instance, so they must not include the disks of others.
  expect(diagnoseNode(relaying)).toEqual([]);
});

test('a broker that closes new connections for lack of descriptors has no wrong advertised listener', () => {
  const disks = { directories: [{ ...directory, ...failing('EMFILE') }] };
  const relaying = report(1, { brokers: report(1).brokers.map((one) => (one.id === 3 ? { ...one, disks } : one)) });
  const brokers = [broker(1), broker(2), broker(3, { probe: { kind: 'failed', message: 'closed' } })];
  expect(blamed([], { brokers, reports: [relaying, report(2)] })).toEqual(['descriptors-exhausted 3']);
});

test('probes that time out because of a slow disk are not a network partition', () => {
  const slow = report(3, { directories: [{ ...directory, pendingWriteMs: 3000 }] });
  expect(blamed([report(1, {}, { 3: timeout }), report(2, {}, { 3: timeout }), slow])).toEqual(['disk-slow 3']);
});

test('a node that cannot reach two brokers is the cause, and not those brokers', () => {
  expect(blamed([withBrokerProbes(3, { 1: timeout, 2: timeout })])).toEqual(['network-partition 3']);
});

test.each<[ProbeResult, boolean, string]>([
  [{ kind: 'connectionRefused' }, true, 'broker-fenced'],
  [{ kind: 'connectionRefused' }, false, 'network-partition'],
  [timeout, true, 'network-partition'],
])('a broker port that fails with %o, with a controlled shutdown: %s, is %s', (probe, isShuttingDown, cause) => {
  const brokers = report(1, {}, { 3: probe }).brokers.map((one) =>
    one.id === 3 ? { ...one, isShuttingDown, wasReachable: true } : one,
  );
  expect(diagnoseNode(report(1, { brokers })).map((one) => one.cause)).toEqual([cause]);
});

test('a broker that shuts down between the probes of its peers and of the observer is fenced', () => {
  const stopping = report(1).brokers.map((one) => (one.id === 3 ? { ...one, isShuttingDown: true } : one));
  const brokers = [broker(1), broker(2), broker(3, { probe: { kind: 'connectionRefused' } })];
  expect(blamed([], { brokers, reports: [report(1, { brokers: stopping }), report(2)] })).toEqual(['broker-fenced 3']);
});

test('a blocked broker port is a network fault, also if the observer cannot reach it', () => {
  const reports = [withBrokerProbes(1, { 3: timeout }), withBrokerProbes(2, { 3: timeout })];
  expect(blamed(reports)).toEqual(['network-partition 3']);
  const brokers = [broker(1), broker(2), broker(3, { probe: timeout })];
  expect(blamed([], { brokers, reports })).toEqual(['network-partition 3']);
});

test.each([
  [0, 'node-unresponsive 3'],
  [3999, 'node-unresponsive 3'],
  [4000, 'network-partition 3'],
])('probes that have timed out for %i ms are reported as %s', (timedOutMs, expected) => {
  const brokers = withBrokerProbes(1, { 3: timeout }).brokers.map((one) => ({ ...one, timedOutMs }));
  expect(blamed([report(1, { brokers })])).toEqual([expected]);
});

test('an isolated node is named also if it does not know the active controller, or was that controller', () => {
  const failed = { 1: timeout, 2: timeout };
  const outdated = report(3, { leaderId: -1, voters: report(3, {}, failed).voters.slice(1) }, failed);
  expect(blamed([outdated])).toEqual(['network-partition 3']);
  const followers = [1, 2].map((id) => report(id, { leaderId: 3 }));
  const reports = [...followers, report(3, { leaderId: -1 }, failed)];
  expect(problems({ reports })).toEqual([expect.stringContaining('network-partition: Node 3 is running')]);
});

test('a broker that accepts the connection of the observer and responds only to its peers is unresponsive', () => {
  const seen = (probe: ProbeResult): string[] =>
    blamed([], { brokers: [broker(1), broker(2), broker(3, { probe })], reports: [report(1), report(2)] });
  expect(seen({ ...timeout, isConnected: true })).toEqual(['node-unresponsive 3']);
  expect(seen(timeout)).toEqual(['advertised-listener 3']);
});

test('an active controller that two nodes cannot reach is the cause, and not those nodes', () => {
  expect(blamed([report(2, {}, { 1: timeout }), report(3, {}, { 1: timeout })])).toEqual(['network-partition 1']);
});

test('a leader that responds to probes but not to fetches is named, even if its partitions are idle', () => {
  const waiting = (delayMs: number) =>
    [1, 2].map((id) => report(id, { progress: { ...progress, responses: [{ leaderId: 3, delayMs }] } }));
  expect(blamed(waiting(500))).toEqual([]);
  expect(blamed(waiting(2000))).toEqual(['unknown 3', 'unknown 3']);
  expect(blamed(waiting(4000))).toEqual(['replication-stalled 3']);
});

test('uncommitted records name the broker that the leader waits for', () => {
  const waiting = (delayMs: number) =>
    report(1, { progress: { ...progress, commits: [{ partition: 'orders-0', delayMs, awaited: [2] }] } });
  expect([blamed([waiting(1000)]), blamed([waiting(4000)])]).toEqual([[], ['commit-stalled 2']]);
});

test.each([
  [[1], 'its own disk'],
  [[1, 2, 3], 'its own disk and brokers 2 and 3'],
])('leader 1 that waits for %o waits for %s', (awaited, text) => {
  const commits = [{ partition: 'orders-0', delayMs: 4000, awaited }];
  const [found] = diagnoseNode(report(1, { progress: { ...progress, commits } }));
  expect(found?.problem).toContain(`The leader waits for ${text}.`);
});

test('the uncommitted records of a fenced former leader do not blame its followers', () => {
  const commits = [{ partition: 'orders-0', delayMs: 9000, awaited: [2] }];
  const brokers = report(1).brokers.map((one) => ({ ...one, isFenced: one.id === 3 }));
  expect(blamed([report(1, { brokers }), report(3, { progress: { ...progress, commits } })])).toEqual([
    'broker-fenced 3',
  ]);
});

test('an elected leader that rejects all writes is reported', () => {
  const inactiveLeaders = [{ partition: 'orders-0', delayMs: 4000, awaited: [] }];
  expect(blamed([report(3, { progress: { ...progress, inactiveLeaders } })])).toEqual(['commit-stalled 3']);
});

test('probes that time out on a stalling event loop are not a network fault', () => {
  const peers = [withBrokerProbes(1, { 3: timeout }), withBrokerProbes(2, { 3: timeout })];
  const stalling = report(3, { progress: { ...progress, eventLoopStalled: true } });
  expect(blamed([...peers, stalling])).toEqual(['node-unresponsive 3']);
});

test.each<ProbeResult>([timeout, { kind: 'connectionRefused' }])(
  'a stalling event loop is not blamed for the link to a lost node: %o',
  (probe) => {
    const stalling = report(2, { progress: { ...progress, eventLoopStalled: true } }, { 3: probe });
    const brokers = [broker(1), broker(2), broker(3, { probe })];
    const reports = [report(1, {}, { 3: probe }), stalling];
    expect(blamed([], { brokers, reports })).toEqual([expect.stringMatching(/ 3$/)]);
  },
);

test('a stalling event loop does not hide an address that cannot be resolved', () => {
  const peers = [1, 2].map((id) => withBrokerProbes(id, { 3: { kind: 'unknownHost' } }));
  const stalling = report(3, { progress: { ...progress, eventLoopStalled: true } });
  expect(blamed([...peers, stalling])).toEqual(blamed(peers));
});

test.each([
  ['the leader', 'under-min-isr', 2],
  ['a follower', 'under-replicated', 3],
])('a partition that is below the minimum ISR of only %s is %s', (_, cause, strictId) => {
  const orders = { name: 'orders', partitions: new Map([[0, { leader: 2, replicas: ids, isr: [1, 2] }]]) };
  const reports = ids.map((id) => {
    return report(id, {
      metadata: { ...metadata, partitions: runSteps(summarizePartitions([orders], () => (id === strictId ? 3 : 1))) },
    });
  });
  expect(problems({ reports })).toEqual([expect.stringContaining(`${cause}: 1 of 1`)]);
});

test('a demoted broker is reported with the reason after the cluster has healed', () => {
  const brokers = report(1).brokers.map((one) => (one.id === 3 ? { ...one, demotion: 'it lags' } : one));
  expect(problems({ reports: [report(1, { brokers }), report(2), report(3)] })).toEqual([
    expect.stringContaining('broker-demoted: Broker 3 is demoted because it lags.'),
  ]);
});

test('metadata is stale only if it lacks an offset that another node applied a while ago', () => {
  const ahead = (settledOffset: number) => report(1, { metadata: { ...metadata, offset: 12, settledOffset } });
  const current = report(2, { metadata: { ...metadata, offset: 12 } });
  expect([blamed([ahead(9), current]), blamed([ahead(10), current])]).toEqual([[], ['metadata-stale 3']]);
});

test('a node that reaches all controllers but follows no leader has stale metadata, not a network fault', () => {
  expect(blamed([report(3, { leaderId: -1 })])).toEqual(['metadata-stale 3']);
});

test.each<[string, NodeReport[], Partial<Examination>?]>([
  ['a report without progress', [report(3, { progress: undefined })]],
  ['a broker that is not running', [report(3, { brokerState: 'recovery' })]],
  ['a pending write test', [report(3, { directories: [{ ...directory, writeTest: { ...tested, pendingMs: 1500 } }] })]],
  [
    'an ISR member that has never fetched an idle partition',
    [report(1, { progress: { ...progress, firstFetches: [{ partition: 'orders-0', delayMs: 4000, awaited: [3] }] } })],
  ],
  [
    'a broker that responds only to ApiVersions',
    [],
    { brokers: [broker(1), broker(2), broker(3, { probe: { kind: 'starting' } })], reports: [report(1), report(2)] },
  ],
  [
    'a broker that the bootstrap server omits',
    [],
    { brokers: [broker(1), broker(2)], reports: [report(1), report(2)] },
  ],
])('the state is unknown with %s', (_, changed, more) => {
  expect(blamed(changed, more)).toEqual(['unknown 3']);
});

test('a node claims that there is no active controller only if no majority can have one', () => {
  const claim = (probe: ProbeResult) => diagnoseNode(report(3, { leaderId: -1 }, { 1: probe, 2: probe }))[0]?.problem;
  expect(claim(timeout)).toMatch(/^Node 3 has no contact with an active controller/);
  expect(claim({ kind: 'connectionRefused' })).toMatch(/^There is no active controller/);
});

test.each([
  ['EACCES', /owner and mode/],
  ['EIO', /keep the files/],
])('the advice for a log directory that is offline with %s keeps its data', (code, advice) => {
  const [found] = diagnoseNode(report(1, { directories: [{ ...directory, error: `opening a.log failed: ${code}` }] }));
  expect(found?.remedy).toMatch(advice);
  expect(found?.remedy).not.toMatch(/replace|empty|delete|remove/i);
});

test('an unclean election is advised only if every replica is running on a working disk', () => {
  const orders = { name: 'orders', partitions: new Map([[0, { leader: -1, replicas: [2, 3], isr: [] }]]) };
  const offline = { metadata: { ...metadata, partitions: runSteps(summarizePartitions([orders], () => 1)) } };
  const advice = (...third: NodeReport[]) => problems({ reports: [report(1, offline), report(2), ...third] }).join();
  expect(advice(report(3))).toContain('--election-type unclean');
  expect(advice()).not.toContain('unclean');
  expect(advice(report(3, { brokerState: 'recovery' }))).not.toContain('unclean');
  expect(advice(report(3, { directories: [{ ...directory, error: 'EACCES' }] }))).not.toContain('unclean');
});

test.each([
  [900, /retention.bytes .* deletes records/],
  [20, /check the other files/],
])('the advice for a disk of 1000 bytes depends on the %i bytes that its topics use', (bytes, advice) => {
  const usage = { bytes, largestTopics: [{ topic: 'orders', bytes }] };
  const [found] = diagnoseNode(
    report(1, { directories: [{ ...directory, usage, usableBytes: 50, totalBytes: 1000 }] }),
  );
  expect(found).toMatchObject({ cause: 'disk-space-low', problem: expect.stringContaining(`orders (${bytes} B)`) });
  expect(found?.remedy).toMatch(advice);
});

test.each([
  ['one per host', ['a', 'b', 'c'], ['a', 'b', 'c'], []],
  ['all nodes on one host', ['a', 'a', 'a'], ['a', 'a', 'a'], []],
  ['two on one host', ['a', 'b', 'c'], ['d', 'd', 'e'], [expect.stringMatching(/^If host d fails.*nodes 7 and 8/)]],
])('the redundancy of dedicated controllers follows from their hosts: %s', (_, ofBrokers, ofVoters, expected) => {
  const brokers = ofBrokers.map((host, i) => ({ id: i + 1, address: { host, port: 9092 }, isFenced: false }));
  const voters = ofVoters.map((host, i) => ({ id: i + 7, address: { host, port: 9093 } }));
  expect(diagnoseNode(report(1, { brokers, voters, leaderId: 7 })).map(({ problem }) => problem)).toEqual(expected);
});

test('two of three controllers in one rack are reported', () => {
  const brokers = report(1).brokers.map((one) => ({ ...one, rack: one.id < 3 ? 'a' : 'b' }));
  expect(diagnoseNode(report(1, { brokers }))[0]?.problem).toMatch(/^If rack a fails, .* 2 of 3 controllers/);
});

test('a single replica counts as low redundancy only in an internal topic', () => {
  const partitions = new Map([[0, { leader: 1, replicas: [1], isr: [1] }]]);
  const topics = ['scratch', '__consumer_offsets'].map((name) => ({ name, partitions }));
  const { concentrated } = runSteps(summarizePartitions(topics, () => 1, failureDomains(report(1).brokers)));
  expect(concentrated?.examples).toEqual(['__consumer_offsets-0']);
});

test.each([
  [false, 'group-offset-unchanged'],
  [true, 'group-slow'],
])('a waiting partition with isMemberSlow=%s is reported as %s', (isMemberSlow, cause) => {
  const lagging = [{ partition: 'orders-0', offset: 5, lag: 9, stalledMs: 60_000, member: 'app', isMemberSlow }];
  const group = { groupId: 'billing', members: 1, rebalancingMs: 0, recentRebalances: 0, awaited: [], uncommitted: [] };
  expect(diagnoseNode(report(1, { groups: [{ ...group, lagging }] }))).toMatchObject([{ cause, group: 'billing' }]);
});

test('an unchanged offset is a warning that does not claim that the consumer has stopped', () => {
  const lagging = [{ partition: 'orders-0', offset: 5, lag: 9, stalledMs: 45_000, member: 'app' }];
  const group = { groupId: 'billing', members: 1, rebalancingMs: 0, recentRebalances: 0, awaited: [], uncommitted: [] };
  expect(diagnoseNode(report(1, { groups: [{ ...group, lagging }] }))).toMatchObject([
    {
      cause: 'group-offset-unchanged',
      severity: 'warning',
      problem: expect.stringContaining('has not committed beyond offset 5 of orders-0 for 45'),
      remedy: expect.stringContaining('Either it is stuck, or it commits less often than health.stall.ms'),
    },
  ]);
});

test.each([
  [{ lagMs: 60_000 }, 'info'],
  [{ lagMs: 120_000 }, 'warning'],
  [{ uncommitted: ['orders-1'] }, 'warning'],
])('repeated rebalances of a group with %o have the severity %s', (progress, severity) => {
  const lagging = [{ partition: 'orders-0', offset: 5, lag: 9, stalledMs: 1000, member: 'app' }];
  const group = { groupId: 'billing', members: 1, rebalancingMs: 0, recentRebalances: 3, awaited: [], uncommitted: [] };
  const problem = expect.stringContaining('keeps rebalancing');
  expect(diagnoseNode(report(1, { groups: [{ ...group, lagging, ...progress }] }))).toMatchObject([
    { severity, problem },
  ]);
});

const remote = {
  bucket: 'ok',
  checkpointAgeMs: 4000,
  localBytes: 10,
  remoteBytes: 200,
  lagBytes: 3,
  tailIntervalMs: 5000,
} as const;
const tiered = (id: number, more: Partial<RemoteReport> = {}) => report(id, { remote: { ...remote, ...more } });

test('a bucket outage is one finding that names the nodes, the error and the oldest backup checkpoint', () => {
  const down = { bucket: 'unavailable', error: 'ECONNREFUSED' } as const;
  const reports = [tiered(1), tiered(2, down), tiered(3, { ...down, checkpointAgeMs: 600_000 })];
  expect(problems({ reports })).toEqual([
    expect.stringMatching(
      /^bucket-unavailable: .* nodes 2 and 3: ECONNREFUSED\. The backup checkpoint is 10 minutes old/,
    ),
  ]);
});

test('an old backup checkpoint is a finding even if all requests succeed', () => {
  const reports = [tiered(1), tiered(2, { checkpointAgeMs: 41_000 }), tiered(3)];
  expect(problems({ reports })).toEqual([expect.stringMatching(/^backup-lag: The backup lags.*41 seconds/)]);
});

test.each([{ checkpointAgeMs: 41_000 }, { bucket: 'not-owned' }, { bucket: 'read-only' }] as const)(
  'a backup with %j is no finding on a node with stale metadata',
  (state) => {
    const { metadata } = tiered(1);
    const current = { ...tiered(1), metadata: { ...metadata, settledOffset: metadata.offset } };
    const stale = {
      ...tiered(2, state),
      metadata: { ...metadata, offset: metadata.offset - 1 },
    };
    expect(problems({ reports: [current, stale, tiered(3)] })).toEqual([expect.stringMatching(/^metadata-stale/)]);
  },
);

test.each([
  [{ bucket: 'read-only' }, /^bucket-read-only: .* has not been promoted/],
  [{ downloading: ['orders-0'] }, /^offline-partitions: .* downloaded from the bucket: orders-0/],
  [
    { downloading: ['a-1-0'], partitionsWithLoss: ['a-1-0'] },
    /^offline-partitions: .*"tidelog topics accept-loss a-1:0 --dry/,
  ],
  [{ downloading: ['a-0'], partitionsWithLoss: ['b-0'] }, /^offline-partitions: (?!.*accept-loss)/],
  [{ lostObjects: 2 }, /^bucket-lost-objects: .* on node 2\. Run/],
] as const)('a backup with %j is a finding', (state, expected) => {
  expect(problems({ reports: [tiered(1), tiered(2, state), tiered(3)] })).toEqual([expect.stringMatching(expected)]);
});

test('the totals of tiered storage are unknown unless every leader reports them', () => {
  const reports = [tiered(1), tiered(2, { checkpointAgeMs: 7000 })];
  const totals = (third: ExaminedBroker, all = reports) => {
    const { bucket, checkpointAgeMs, remoteBytes } =
      remoteStorageOf({ bootstrap: [], brokers: [broker(1), broker(2), third], reports: all }) ?? {};
    return [bucket, checkpointAgeMs, remoteBytes];
  };
  const fenced = broker(3, { isFenced: true });
  expect(totals(fenced)).toEqual(['ok', 7000, 400]);
  expect(totals(broker(3))).toEqual(['unknown', undefined, undefined]);
  expect(totals(fenced, [tiered(1), tiered(2, { lostObjects: 1 })])).toEqual(['ok', undefined, 400]);
  const withoutQuorum = reports.map((one) => ({ ...one, leaderId: -1 }));
  expect(totals(fenced, withoutQuorum)).toEqual(['unknown', undefined, undefined]);
});

test('a finding whose cause only another version knows is reported once, and can be redacted', () => {
  const future = { cause: 'future', severity: 'error', problem: 'orders-0 is broken.', remedy: 'Fix it.' } as const;
  const findings = [future, finding('node-down', 'The other reports disprove this.')];
  expect(problems({ reports: ids.map((id) => report(id, { findings })) })).toEqual([
    'future: orders-0 is broken. Fix it.',
  ]);
  expect(redacted(future)).toMatchObject({ severity: 'error', problem: 'A node reports future.' });
  expect(abridged([future, future, future], 1)).toHaveLength(3);
});

test('a bucket state that only another version knows is not reported as ok', () => {
  const remote = { bucket: 'future' as RemoteReport['bucket'], tailIntervalMs: 5000 };
  expect(remoteStorageOf({ bootstrap: [], brokers: [broker(1)], reports: [report(1, { remote })] })?.bucket).toBe(
    'unknown',
  );
});

const severitiesOf = (of: NodeReport): string[] =>
  diagnoseNode(of).map(({ cause, severity }) => `${severity} ${cause}`);

test.each([
  ['three replicas', 'abc', 'xxx', [1, 2, 3], 2, []],
  ['no spare replica', 'abc', 'xxx', [1, 2], 2, ['warning']],
  ['no spare replica on a single host', 'aaa', 'xxx', [1, 2], 2, ['warning']],
  ['three replicas on a single host', 'aaa', 'xxx', [1, 2, 3], 2, []],
  ['two replicas in one rack', 'abc', 'xxy', [1, 2, 3], 2, ['warning']],
  ['two racks on one host', 'aab', 'xyz', [1, 2, 3], 2, ['warning']],
  ['enough replicas outside each rack', 'abc', 'xxy', [1, 2, 3], 1, []],
  ['a single node', 'a', 'x', [1], 2, []],
])('a partition must keep its minimum ISR after one failure: %s', (_, hosts, racks, replicas, minIsr, expected) => {
  const brokers = hosts.split('').map((host, i) => {
    return { id: i + 1, address: { host, port: 9092 }, rack: racks.charAt(i), isFenced: false };
  });
  const topics = [{ name: 'orders', partitions: new Map([[0, { leader: 1, replicas, isr: replicas }]]) }];
  const partitions = runSteps(summarizePartitions(topics, () => minIsr, failureDomains(brokers)));
  expect(diagnoseNode(report(1, { metadata: { ...metadata, partitions } }))).toMatchObject(
    expected.map((severity) => ({ severity, cause: 'low-redundancy', problem: expect.stringContaining('orders-0') })),
  );
});

test('topics with one replica are named with the command that fixes them, unless the default is one replica', () => {
  const single = new Map([[0, { leader: 1, replicas: [1], isr: [1] }]]);
  const topics = ['orders', 'jobs'].map((name) => ({ name, partitions: single }));
  const partitions = runSteps(summarizePartitions(topics, () => 1, failureDomains(report(1).brokers)));
  expect(diagnoseNode(report(1, { metadata: { ...metadata, partitions } }))).toMatchObject([
    {
      severity: 'warning',
      problem: 'One lost disk would destroy records of 2 topics with only one replica: orders and jobs.',
      remedy: expect.stringContaining(`"tidelog topics alter 'orders|jobs' --replication-factor 3"`),
    },
  ]);
  const chosen = { ...settings, 'default.replication.factor': 1, 'min.insync.replicas': 1 };
  expect(diagnoseNode(report(1, { metadata: { ...metadata, partitions, settings: chosen } }))).toEqual([]);
});

test('a controller without a rack counts toward the rack of the other broker on its host', () => {
  const { brokers } = report(1);
  const neighbors = [1, 2].map((id) => ({ id: 3 + id, address: addressOf(id), rack: 'east', isFenced: false }));
  expect(diagnoseNode(report(1, { brokers: [...brokers, ...neighbors] }))).toMatchObject([
    { cause: 'low-redundancy', problem: expect.stringMatching(/^If rack east fails, .* 2 of 3 controllers/) },
  ]);
});

test('an election is a note, unless it lasts or no majority is reachable', () => {
  const closed = { kind: 'connectionRefused' } as const;
  const electing = { leaderId: -1, leaderlessMs: 1500 };
  expect(severitiesOf(report(2, electing))).toEqual(['info no-quorum']);
  expect(severitiesOf(report(2, { leaderlessMs: 0 }, { 1: closed }))).toEqual(['error node-down', 'info no-quorum']);
  expect(severitiesOf(report(2, { ...electing, leaderlessMs: 5000 }))).toEqual(['error no-quorum']);
  expect(severitiesOf(report(2, electing, { 1: closed, 3: closed }))[0]).toBe('error no-quorum');
});

test('a node that has not yet learned the result of an election is not stale', () => {
  const found = (leaderlessMs: number) =>
    problems({ reports: [report(1), report(2, { leaderId: -1, leaderlessMs }), report(3)] });
  expect([found(0), found(5000)]).toEqual([[], [expect.stringMatching(/^metadata-stale/)]]);
});

test('a broker is reported once, from its third crash', () => {
  const reports = [[3], [3, 2, 3, 2, 3], [3, 3, 3]].map((crashedBrokers, i) => report(i + 1, { crashedBrokers }));
  expect(problems({ reports })).toEqual([expect.stringMatching(/^broker-crashing: Broker 3 .* 3 unclean/)]);
});

test.each([
  [100, 10, 'info'],
  [10_000, 2, 'info'],
  [10_000, 10, 'warning'],
])('rejections that have repeated for %i ms and %i times have the severity %s', (repeatedMs, count, severity) => {
  const entry = { level: 'warn', message: 'EndTxn was rejected with PRODUCER_FENCED', fields: {}, agoMs: 0 } as const;
  expect(severitiesOf(report(1, { recentLog: [{ ...entry, repeatedMs, count }] }))).toEqual([
    `${severity} requests-rejected`,
  ]);
});

test.each([
  ['access denied', 'TOPIC_AUTHORIZATION_FAILED', 'access-denied'],
  ['SASL authentication failed', 'SASL_AUTHENTICATION_FAILED', 'authentication-failed'],
])('"%s" and its rejection make one finding, which does not hide another client', (message, error, cause) => {
  const entry = { level: 'warn', message: `Any was rejected with ${error}`, agoMs: 0 } as const;
  const recentLog = [
    { ...entry, message, fields: { remoteAddress: 'a', resource: 'TOPIC:t' } },
    { ...entry, fields: { remoteAddress: 'a', resource: 't-0' }, repeatedMs: 10_000, count: 10 },
    { ...entry, fields: { remoteAddress: 'b', resource: 't-0' } },
  ];
  expect(severitiesOf(report(1, { recentLog }))).toEqual([`warning ${cause}`, 'info requests-rejected']);
});

test('a lagging voter is reported unless its node is down, also if the leader is a dedicated controller', () => {
  const laggingVoters = [{ id: 3, directoryId: 'old', listener: 'CONTROLLER' }];
  expect(severitiesOf(report(1, { laggingVoters }))).toEqual(['warning voter-lagging']);
  expect(severitiesOf(report(1, { laggingVoters }, { 3: { kind: 'connectionRefused' } }))).toEqual(['error node-down']);
  const voters = report(2).voters.map((one) =>
    one.id === 1 ? { ...one, disks: { directories: [], laggingVoters } } : one,
  );
  expect(severitiesOf(report(2, { voters }))).toEqual(['warning voter-lagging']);
});

test.each([
  ['log.retention.ms', '1', 'info setting-overridden'],
  ['min.insync.replicas', '3', 'info setting-overridden'],
  ['min.insync.replicas', '1', 'warning low-redundancy'],
])('the dynamic default %s=%s that hides a static value is a %s', (key, value, expected) => {
  const hiddenSettings = [{ key, value, staticKey: key, staticValue: '2', command: '' }];
  expect(severitiesOf(report(1, { metadata: { ...metadata, hiddenSettings } }))).toEqual([expected]);
});

test('a failing identity provider explains failed links only if the nodes authenticate with it', () => {
  const found = (isBetweenNodes: boolean, cpu?: NodeReport['cpu']): string => {
    const providerFailures = [{ message: 'the token request failed', isBetweenNodes }];
    const state = { providerFailures, cpu, leaderId: -1, leaderlessMs: 60_000 };
    return problems({ reports: ids.map((id) => report(id, state, { 1: timeout, 2: timeout, 3: timeout })) }).join();
  };
  expect(found(true)).toMatch(/^identity-provider: Node 1 .* the token request failed(?!.*network)/);
  expect(found(true, { recent: { share: 1 }, waitingShare: 1 })).not.toContain('network');
  expect(found(false)).toMatch(/^identity-provider.*network-partition/);
});

test('a default minimum ISR of 1 with three replicas is a note if no configuration file has more', () => {
  const low = { ...metadata, settings: { ...settings, 'min.insync.replicas': 1 } };
  expect(severitiesOf(report(1, { metadata: low }))).toEqual(['info low-redundancy']);
});

describe('a lack of CPU', () => {
  const idle = { share: 0.2, quotaCores: 0.1 };
  const full = { share: 0.98, quotaCores: 0.1 };
  const throttled = { sustained: full, recent: full, waitingShare: 0.9 };
  const crowded = { sustained: idle, recent: idle, waitingShare: 0.7 };
  const mention = 'Node 2 recently had to wait for a CPU';
  const withNode2 = (more: Partial<NodeReport>): string[] =>
    problems({ reports: [report(1), report(2, more), report(3)] });
  const diskWith = (latencyMs: number, pendingMs = 0): DirectoryReport[] => [
    { path: '/data', isFull: false, usableBytes: -1, pendingWriteMs: 0, writeTest: { latencyMs, pendingMs } },
  ];

  test.each([
    [full, 'Node 2 uses 98% of its CPU limit of 0.1 cores. Raise its CPU limit'],
    [{ share: 0.9 }, 'Node 2 uses 90% of the one CPU core that handles its requests. Add a broker'],
  ])('is reported with the limit: %o', (sustained, text) => {
    expect(withNode2({ cpu: { ...throttled, sustained } })).toEqual([expect.stringContaining(`broker-busy: ${text}`)]);
  });

  test('is reported for a controller that only the other nodes can query', () => {
    const { voters } = report(1);
    const controller = { id: 9, address: addressOf(9), probe: ok, disks: { directories: [], cpu: throttled } };
    const reports = ids.map((id) => report(id, { voters: [...voters, controller] }));
    expect(problems({ reports })).toEqual([expect.stringContaining('broker-busy: Node 9 uses 98%')]);
  });

  test('is not reported for a start, a short peak or a crowded host', () => {
    for (const cpu of [{ ...throttled, sustained: undefined }, { ...throttled, sustained: idle }, crowded]) {
      expect(withNode2({ cpu })).toEqual([]);
    }
  });

  test('is mentioned in the findings about the disk of that node, and about its peers', () => {
    const slowDisks = ids.map((id) => report(id, { directories: diskWith(2500), cpu: id === 2 ? crowded : undefined }));
    expect(problems({ reports: slowDisks }).map((text) => text.includes(mention))).toEqual([false, true, false]);
    const reports = [report(1), report(2, { cpu: crowded }, { 3: timeout }), report(3)];
    expect(problems({ reports })).toEqual([expect.stringMatching(new RegExp(`^node-unresponsive.*${mention}`))]);
  });

  test('explains a timeout also at the limit, but not an error on another link of the same node', () => {
    const cpu = { ...throttled, sustained: undefined, waitingShare: 0 };
    const seen = (probes: Record<number, ProbeResult>): string[] => blamed([{ ...withBrokerProbes(2, probes), cpu }]);
    expect(seen({ 1: timeout, 3: timeout })).toEqual(['node-unresponsive 2']);
    expect(seen({ 1: timeout, 3: { kind: 'unknownHost' } })).toEqual(['network-partition 2']);
  });

  test('explains a dropped handshake of a peer or of the observer', () => {
    const probe = { kind: 'failed', message: 'read ECONNRESET' } as const;
    const seen = (cpu: NodeReport['cpu']): string[] => {
      const brokers = withBrokerProbes(1, { 2: probe }).brokers.map((one) => ({ ...one, wasReachable: true }));
      const reports = [report(1), report(2, { cpu }), report(3)];
      return [
        ...blamed(reports.with(0, report(1, { brokers }))),
        ...blamed([], { brokers: [broker(1), broker(2, { probe }), broker(3)], reports }),
      ];
    };
    expect(seen(crowded)).toEqual(['node-unresponsive 2', 'node-unresponsive 2']);
    expect(seen({ recent: idle, waitingShare: 0 })).toEqual(['network-partition 2', 'advertised-listener 2']);
  });

  test('explains one closed port of that node, but not of its peer', () => {
    const seen = (from: number, to: number): string[] => {
      const { brokers } = withBrokerProbes(from, { [to]: { kind: 'connectionRefused' } });
      const closed = { brokers: brokers.map((one) => ({ ...one, wasReachable: true })) };
      return blamed(ids.map((id) => report(id, { ...(id === from && closed), ...(id === 2 && { cpu: crowded }) })));
    };
    expect([seen(1, 2), seen(2, 1)]).toEqual([['node-unresponsive 2'], ['network-partition 1']]);
  });

  test('explains a timeout also if it has ended before the report of the node itself', () => {
    const during = withBrokerProbes(1, { 2: timeout });
    const disks = { directories: [], cpu: crowded };
    const voters = during.voters.map((one) => (one.id === 2 ? { ...one, disks } : one));
    const afterward = report(2, { cpu: { recent: idle, waitingShare: 0 } });
    expect(blamed([{ ...during, voters }, afterward, report(3)])).toEqual(['node-unresponsive 2']);
    expect(blamed([during, afterward, report(3)])).toEqual(['network-partition 2']);
  });

  test('explains a timeout to the active controller while another controller is stopped', () => {
    const closed = { kind: 'connectionRefused' } as const;
    const seen = (probe: ProbeResult): string[] => {
      const reports = [
        report(1, {}, { 3: closed }),
        report(2, { cpu: crowded, leaderId: -1 }, { 1: probe, 3: closed }),
      ];
      return blamed([], { brokers: [broker(1), broker(2), broker(3, { probe: closed })], reports });
    };
    expect(seen(timeout)).toEqual(['node-down 3', 'node-unresponsive 2']);
    expect(seen(ok)).toEqual(['node-down 3', 'metadata-stale 2']);
  });

  test('cannot be ruled out for a broker that sends heartbeats but responds on no listener', () => {
    const { brokers, voters } = report(1, {}, { 3: timeout });
    const view = { voters: voters.slice(0, 1), brokers: brokers.map((one) => ({ ...one, outlivedSession: true })) };
    expect(diagnoseNode(report(1, view))[0]?.cause).toBe('node-unresponsive');
  });

  test('is mentioned in the findings of a peer, which does not repeat the warning', () => {
    const { brokers, voters } = withBrokerProbes(1, { 2: timeout });
    const disks = { directories: [], cpu: throttled };
    const own = report(1, { brokers, voters: voters.map((one) => (one.id === 2 ? { ...one, disks } : one)) });
    expect(diagnoseNode(own)).toMatchObject([{ cause: 'node-unresponsive', remedy: expect.stringContaining(mention) }]);
  });

  test('rules out the network and the advertised address as the cause of a timeout, but not of another error', () => {
    const isolated = (probe: ProbeResult) => report(2, { cpu: crowded, leaderId: -1 }, { 1: probe, 3: probe });
    const unreachable = (probe: ProbeResult): string[] =>
      blamed([report(2, { cpu: crowded })], { brokers: [broker(1), broker(2, { probe }), broker(3)] });
    const unknownHost = { kind: 'unknownHost' } as const;
    expect([timeout, unknownHost].map((probe) => [...blamed([isolated(probe)]), ...unreachable(probe)])).toEqual([
      ['node-unresponsive 2', 'node-unresponsive 2'],
      ['network-partition 2', 'advertised-listener 2'],
    ]);
  });

  test.each([
    { latencyMs: 3000, pendingMs: 0, causes: ['broker-busy'] },
    { latencyMs: 0, pendingMs: 1500, causes: ['unknown', 'broker-busy'] },
    { latencyMs: 1500, pendingMs: 1500, causes: ['unknown', 'broker-busy'] },
    { latencyMs: 0, pendingMs: 4000, causes: ['disk-slow', 'broker-busy'] },
    { latencyMs: 0, pendingMs: 10_000, causes: ['disk-hung', 'broker-busy'] },
  ])('explains a slow write, but not a pending one: $causes', ({ latencyMs, pendingMs, causes }) => {
    const found = withNode2({ cpu: throttled, directories: diskWith(latencyMs, pendingMs) });
    expect(found.map((text) => text.split(':')[0])).toEqual(causes);
  });
});

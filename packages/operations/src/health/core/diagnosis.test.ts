/** The ambiguous cases of the health model. The CLI's health-model.integration.test.ts covers real clusters. */
import { expect, test } from 'vitest';
import { finding, redacted } from './causes.ts';
import { abridged, diagnose, diagnoseNode } from './diagnosis.ts';
import type { Examination, ExaminedBroker } from './examination.ts';
import type { NodeReport, RemoteReport } from './node-report.ts';
import { summarizePartitions } from './partition-summary.ts';
import type { ProbeResult } from './probe.ts';
import { remoteStorageOf } from './remote-storage.ts';

const ids = [1, 2, 3];
const ok = { kind: 'ok' } as const;
const addressOf = (id: number) => ({ host: `kafka-${id}`, port: 9092 });
const settings = { 'offsets.topic.replication.factor': 3, 'min.insync.replicas': 2, 'default.replication.factor': 3 };
const metadata = {
  offset: 9,
  partitions: summarizePartitions([], () => 1),
  internalTopics: {},
  settings,
  addressProblems: [],
};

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
  const state = { nodeId, stallMs: 30_000, brokerState: 'running', leaderId: 1 };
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
  expect(found).toContain('such as kafka.example:9092');
  expect(others).toEqual([]);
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
  const timeout = { kind: 'timeout' } as const;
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
  const isolated = report(3, { leaderId: -1, metadataDisk: { kind: 'stalled', stalledMs: 500, path: '/metadata' } });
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
    expect.stringMatching(/^node-down: .*tidelog cluster unregister --id 3/),
    expect.stringMatching(/^unknown: .*brokers 1 and 2 is unknown.*Describe and DescribeConfigs/),
  ]);
});

test('a transaction counts as hanging only if every coordinator has reported', () => {
  const heldPartitions = [{ partition: 'orders-0', producerId: 7, lastStableOffset: 5, heldMs: 60_000 }];
  const leader = report(1, { heldPartitions });
  expect(problems({ reports: [leader, report(2), report(3)] })).toEqual([expect.stringMatching(/^hanging-/)]);
  expect(diagnoseNode(leader)).toMatchObject([{ cause: 'open-transaction' }]);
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
  const summary = summarizePartitions([{ name: 'orders', partitions: [[0, partition]] }], () => 2);
  expect(summary).toMatchObject({ underMinIsr: { count: 0 }, underReplicated: { count: 0 } });
});

test('redaction removes the names of groups, and abridging counts the omitted findings', () => {
  const stalled = finding('group-stalled', 'Group secret is stalled.', { group: 'secret' });
  expect(JSON.stringify(redacted(stalled))).not.toContain('secret');
  expect(abridged([stalled, stalled, stalled], 1).map(({ problem }) => problem)).toEqual([
    'Group secret is stalled.',
    expect.stringContaining('2 more cases'),
  ]);
});

const remote = {
  bucket: 'ok',
  recoveryPointAgeMs: 4000,
  localBytes: 10,
  remoteBytes: 200,
  lagBytes: 3,
  tailIntervalMs: 5000,
} as const;
const tiered = (id: number, more: Partial<RemoteReport> = {}) => report(id, { remote: { ...remote, ...more } });

test('a bucket outage is one finding that names the nodes, the error and the oldest recovery point', () => {
  const down = { bucket: 'unavailable', error: 'ECONNREFUSED' } as const;
  const reports = [tiered(1), tiered(2, down), tiered(3, { ...down, recoveryPointAgeMs: 600_000 })];
  expect(problems({ reports })).toEqual([
    expect.stringMatching(/^bucket-unavailable: .* nodes 2 and 3: ECONNREFUSED\. The recovery point is 10 minutes old/),
  ]);
});

test('an old recovery point is a finding even if all requests succeed', () => {
  const reports = [tiered(1), tiered(2, { recoveryPointAgeMs: 41_000 }), tiered(3)];
  expect(problems({ reports })).toEqual([expect.stringMatching(/^backup-lag: The backup of node 2 lags.*41 seconds/)]);
});

test('the totals of tiered storage are unknown unless every leader reports them', () => {
  const reports = [tiered(1), tiered(2, { recoveryPointAgeMs: 7000 })];
  const totals = (third: ExaminedBroker, all = reports) => {
    const { bucket, recoveryPointAgeMs, remoteBytes } =
      remoteStorageOf({ bootstrap: [], brokers: [broker(1), broker(2), third], reports: all }) ?? {};
    return [bucket, recoveryPointAgeMs, remoteBytes];
  };
  const fenced = broker(3, { isFenced: true });
  expect(totals(fenced)).toEqual(['ok', 7000, 400]);
  expect(totals(broker(3))).toEqual(['unknown', undefined, undefined]);
  const withoutQuorum = reports.map((one) => ({ ...one, leaderId: -1 }));
  expect(totals(fenced, withoutQuorum)).toEqual(['unknown', undefined, undefined]);
});

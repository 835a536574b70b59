import { expect, test } from 'vitest';
import { diagnose } from './diagnosis.ts';
import type { ProbeResult, Examination, ExaminedBroker } from './examination.ts';

const serves = { kind: 'ok', clusterId: 'ours' } as const;
const well: Examination = {
  bootstrap: [{ address: { host: 'kafka.example', port: 9092 }, probe: serves }],
  clusterId: 'ours',
  brokers: [broker(1), broker(2), broker(3)],
  partitions: { all: 9, offline: 0, underReplicated: 0, internal: [] },
  settings: new Map([
    ['offsets.topic.replication.factor', '3'],
    ['transaction.state.log.replication.factor', '3'],
    ['min.insync.replicas', '2'],
    ['default.replication.factor', '3'],
  ]),
};

function broker(id: number, state: Partial<ExaminedBroker> = {}): ExaminedBroker {
  return {
    id,
    address: { host: 'kafka.example', port: 9090 + id },
    isFenced: false,
    probe: serves,
    matchesId: true,
    ...state,
  };
}

function problems(change: Partial<Examination>): string[] {
  return diagnose({ ...well, ...change }).map(({ problem, remedy }) => `${problem} ${remedy}`);
}

test('a healthy cluster has no findings', () => {
  expect(problems({})).toEqual([]);
});

test.each<[string, ProbeResult, string]>([
  ['a container host name', { kind: 'unknownHost' }, 'kafka-1:9092, which cannot be resolved'],
  ['a closed port', { kind: 'connectionRefused' }, 'connection refused'],
  [
    'the port of another cluster',
    { kind: 'ok', clusterId: 'theirs' },
    'but that address belongs to another cluster (theirs)',
  ],
])('the fix for a broker that advertises %s names advertised.listeners', (_, probe, said) => {
  const [found, ...others] = problems({ brokers: [broker(1, { address: { host: 'kafka-1', port: 9092 }, probe })] });
  expect(found).toContain(said);
  expect(found).toContain('Set advertised.listeners of broker 1 (KAFKA_ADVERTISED_LISTENERS in a container)');
  expect(found).toContain('such as kafka.example:9092');
  // The other two findings are about the internal topics, whose replication factor is too high for a single broker.
  expect(others).toHaveLength(2);
});

test('a duplicate advertised address and a fenced broker are both reported', () => {
  const [twin, down] = problems({
    brokers: [broker(1), broker(2, { matchesId: false }), broker(3, { isFenced: true })],
  });
  expect(twin).toContain('Broker 2 advertises kafka.example:9092, but that address belongs to another broker');
  expect(down).toContain('tidelog cluster unregister --id 3');
});

test('a loopback address is reported even if it is reachable from this machine', () => {
  const address = { host: 'localhost', port: 9092 };
  expect(problems({ brokers: [broker(1), broker(2), broker(3, { address })] })).toEqual([
    expect.stringContaining('Broker 3 advertises localhost:9092, a loopback address that remote clients cannot reach'),
  ]);
});

test('too few brokers for an internal topic is an error unless the topic already exists', () => {
  const [groups] = problems({ brokers: [broker(1)] });
  expect(groups).toContain(
    'Consumer groups cannot work: offsets.topic.replication.factor is 3, but the cluster has 1 broker.',
  );
  const partitions = { ...well.partitions, internal: ['__consumer_offsets', '__transaction_state'] };
  expect(problems({ brokers: [broker(1)], partitions })).toEqual([]);
});

test('offline partitions are an error and under-replicated partitions are a warning', () => {
  const found = diagnose({ ...well, partitions: { all: 9, offline: 2, underReplicated: 5, internal: [] } });
  expect(found.map(({ severity, problem }) => [severity, problem])).toEqual([
    ['error', '2 of 9 partitions are offline: they have no leader and cannot be read or written.'],
    ['warning', '3 of 9 partitions are under-replicated.'],
  ]);
});

test('a default replication factor below min.insync.replicas is a warning, not an error', () => {
  const settings = new Map([...well.settings, ['default.replication.factor', '1']]);
  expect(diagnose({ ...well, settings })).toMatchObject([
    {
      severity: 'warning',
      problem: expect.stringContaining('min.insync.replicas is 2, but default.replication.factor is 1'),
    },
  ]);
});

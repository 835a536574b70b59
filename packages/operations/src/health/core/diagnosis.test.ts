import { expect, test } from 'vitest';
import { diagnose } from './diagnosis.ts';
import type { Answer, Examination, ExaminedBroker } from './examination.ts';

const serves = { kind: 'serves', clusterId: 'ours' } as const;
const well: Examination = {
  bootstrap: [{ address: { host: 'kafka.example', port: 9092 }, answer: serves }],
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
    answer: serves,
    isItself: true,
    ...state,
  };
}

function problems(change: Partial<Examination>): string[] {
  return diagnose({ ...well, ...change }).map(({ problem, remedy }) => `${problem} ${remedy}`);
}

test('nothing is found where all is well', () => {
  expect(problems({})).toEqual([]);
});

test.each<[string, Answer, string]>([
  [
    'a name of a network of containers',
    { kind: 'unknownHost' },
    'kafka-1:9092, which is no name that this machine knows',
  ],
  ['an address that is another machine here', { kind: 'rejected' }, 'nothing listens there'],
  ['the port of another cluster', { kind: 'serves', clusterId: 'theirs' }, 'where another cluster answers (theirs)'],
])('a broker that advertises %s: which setting mends it', (_, answer, said) => {
  const [found, ...others] = problems({ brokers: [broker(1, { address: { host: 'kafka-1', port: 9092 }, answer })] });
  expect(found).toContain(said);
  expect(found).toContain('Set advertised.listeners of broker 1 (KAFKA_ADVERTISED_LISTENERS in a container)');
  expect(found).toContain('such as kafka.example:9092');
  // One broker is too few for three replicas of the internal topics.
  expect(others).toHaveLength(2);
});

test('two brokers that advertise one address, and one that is down', () => {
  const [twin, down] = problems({
    brokers: [broker(1), broker(2, { isItself: false }), broker(3, { isFenced: true })],
  });
  expect(twin).toContain('Broker 2 tells clients to connect to kafka.example:9092, where another broker answers');
  expect(down).toContain('tidelog cluster unregister --id 3');
});

test('an address that answers here, and that no client elsewhere can use', () => {
  const address = { host: 'localhost', port: 9092 };
  expect(problems({ brokers: [broker(1), broker(2), broker(3, { address })] })).toEqual([
    expect.stringContaining('Broker 3 advertises localhost:9092, a loopback address that remote clients cannot reach'),
  ]);
});

test('groups that would wait for ever, because their topic can never be made', () => {
  const [groups] = problems({ brokers: [broker(1)] });
  expect(groups).toContain('Consumer groups cannot work: offsets.topic.replication.factor is 3, with 1 broker.');
  const partitions = { ...well.partitions, internal: ['__consumer_offsets', '__transaction_state'] };
  expect(problems({ brokers: [broker(1)], partitions })).toEqual([]);
});

test('partitions without a leader are errors, those that catch up are worth a look', () => {
  const found = diagnose({ ...well, partitions: { all: 9, offline: 2, underReplicated: 5, internal: [] } });
  expect(found.map(({ severity, problem }) => [severity, problem])).toEqual([
    ['error', '2 of 9 partitions have no leader: nobody can read or write them.'],
    ['warning', '3 of 9 partitions have fewer replicas in sync than they should.'],
  ]);
});

test('fewer replicas than min.insync.replicas cost safety, and keep no client from writing', () => {
  const settings = new Map([...well.settings, ['default.replication.factor', '1']]);
  expect(diagnose({ ...well, settings })).toMatchObject([
    { severity: 'warning', problem: expect.stringContaining('min.insync.replicas is 2, and they have 1 replica') },
  ]);
});

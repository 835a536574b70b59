/**
 * Measures the overhead of transactions: 1,000 records per transaction, alternating with the same producer without
 * transactions.
 *
 * A transaction adds about 0.25 ms that cannot be overlapped with other work: 0.11 ms to wake the broker and then the
 * client for the commit, 0.06 ms to add the partitions, and the rest spread over both processes. Without a transaction,
 * 1,000 records of 100 B take 1.5 ms.
 */
import { connectTo, createTopics, firstAcknowledgedRecord, type NodeProcess } from '@tidelog/harness';
import type { TransactOrder, TransactResult } from '../programs/transact.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { figureOf, type Figure } from '../support/figure.ts';
import { Forked } from '../support/forked.ts';
import type { Part, PartContext } from '../support/part.ts';
import { cpuSeconds } from '../support/process-facts.ts';

const topic = 'transactions';
const turnsPerRound = 20;
/**
 * Each time slice takes about 100 ms. With slices of several seconds, the ratio varied between 0.4 and 1. A commit
 * takes constant time, so its relative cost depends on the record size.
 */
const turns = [
  { name: '100 B', groups: 50, recordsPerGroup: 1000, recordBytes: 100 },
  { name: '1 KiB', groups: 20, recordsPerGroup: 1000, recordBytes: 1024 },
] as const;
/** Much of the code runs once per transaction, so V8 needs more than 10,000 transactions to optimize it. */
export const warmUp = { groups: 15_000, recordsPerGroup: 10, recordBytes: 100 };

type Turn = (typeof turns)[number];

export const transactions: Part = {
  name: 'transactions',
  about: 'producer throughput with and without transactions',
  run: throughput,
};

async function throughput(context: PartContext): Promise<Figure[]> {
  await using broker = await started(await prepareBroker(tidelog));
  using program = new Forked('transact.ts');
  for (const isTransactional of [false, true]) await program.ask(orderOf(broker, { isTransactional, ...warmUp }));
  const figures: Figure[] = [];
  for (const turn of turns) figures.push(...(await compare(context, turn, () => inTurns(program, broker, turn))));
  return figures;
}

async function compare({ rounds, note }: PartContext, turn: Turn, measure: () => Promise<Round>): Promise<Figure[]> {
  const runs = { with: [] as Run[], without: [] as Run[] };
  await measure();
  for (let round = 0; round < rounds; round++) {
    const { without, within } = await measure();
    note(`${Math.round(within.perSecond)} records/s, ${Math.round(without.perSecond)} without transactions`);
    runs.without.push(without);
    runs.with.push(within);
  }
  const figure = (unit: string, goal: Figure['goals'][number], of: (run: Run) => number): Figure => {
    const against = { name: 'no transactions', values: runs.without.map(of) };
    const name = `1,000 records of ${turn.name} per transaction`;
    return figureOf({ part: 'transactions', name, unit, values: runs.with.map(of), against, goals: [goal] });
  };
  return [
    figure('records/s', { kind: 'atLeast', value: 0.9, of: 'ratio' }, ({ perSecond }) => perSecond),
    figure('µs CPU/record', { kind: 'atMost', value: 1.1, of: 'ratio' }, (run) => run.cpuMicrosPerRecord),
  ];
}

async function inTurns(program: Forked, broker: NodeProcess, turn: Turn): Promise<Round> {
  const without = { isTransactional: false, seconds: 0, cpu: 0 };
  const within = { isTransactional: true, seconds: 0, cpu: 0 };
  const recordsPerTurn = turn.groups * turn.recordsPerGroup;
  const recordsPerRound = recordsPerTurn * turnsPerRound;
  for (let done = 0; done < turnsPerRound; done++) {
    for (const sum of [without, within]) {
      const before = cpuSeconds(broker.pid);
      const order = orderOf(broker, { isTransactional: sum.isTransactional, ...turn });
      const { perSecond, clientCpuSeconds } = await program.ask<TransactResult>(order);
      sum.seconds += recordsPerTurn / perSecond;
      sum.cpu += cpuSeconds(broker.pid) - before + clientCpuSeconds;
    }
  }
  const runOf = ({ seconds, cpu }: typeof without): Run => {
    return { perSecond: recordsPerRound / seconds, cpuMicrosPerRecord: (cpu * 1e6) / recordsPerRound };
  };
  return { without: runOf(without), within: runOf(within) };
}

type Round = Record<'without' | 'within', Run>;

interface Run {
  readonly perSecond: number;
  /** Combined CPU time of the broker and the client. */
  readonly cpuMicrosPerRecord: number;
}

export function orderOf({ port }: NodeProcess, order: Omit<TransactOrder, 'port' | 'topic'>): TransactOrder {
  return { port, topic, ...order };
}

/** Starts the broker and creates the benchmark's topic. */
export async function started(broker: NodeProcess): Promise<NodeProcess> {
  broker.spawn();
  const connection = connectTo(broker.port);
  await firstAcknowledgedRecord(connection, 'warm');
  await createTopics(connection, [{ name: topic, partitions: 6 }]);
  connection.close();
  return broker;
}

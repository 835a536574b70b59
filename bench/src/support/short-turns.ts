/**
 * One load against several brokers, in turns of a fraction of a second. A machine's pace changes by a fifth from one
 * second to the next, and in a virtual one a page that is touched for the first time costs several times as much: with
 * turns of seconds the same two brokers compared as anything from 0.4 to 0.9.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { createTopics, logEndOffset, type NodeProcess } from '@tidelog/harness';
import type { Connection } from '@tidelog/net';
import { DeleteTopics } from '@tidelog/protocol';
import type { LoadOrder, LoadResult } from '../programs/load.ts';
import type { Forked } from './forked.ts';
import { cpuSeconds } from './process-facts.ts';
import { produceRequest, type Shape } from './requests.ts';
import { writeBack } from './write-back.ts';

export interface Contender {
  readonly broker: NodeProcess;
  readonly connection: Connection;
  /** The broker's listener speaks TLS. */
  readonly usesTls: boolean;
}

export interface Round {
  /** A forked load.ts. */
  readonly load: Forked;
  /** The requests are those of all turns. */
  readonly shape: Shape & Pick<LoadOrder, 'requests' | 'inFlight'>;
  readonly turns: number;
  /** What was produced is read again. */
  readonly fetches: boolean;
}

export interface Sample {
  readonly mebibytesPerSecond: number;
  readonly cpuPerGibibyte: number;
}

/** In the order of the contenders. */
export type RoundSamples = Record<LoadOrder['kind'], readonly Sample[]>;

/** For all contenders: the files of one round are gone before the next begins. */
export const deletingAtOnce = { 'log.segment.delete.delay.ms': 50 };

let topics = 0;

/** On a topic of its own, whose name begins with `bench-`. */
export async function roundOfTurns(contenders: readonly Contender[], round: Round): Promise<RoundSamples> {
  const topic = `bench-${String(topics++).padStart(4, '0')}`;
  for (const { connection } of contenders) {
    await createTopics(connection, [{ name: topic, partitions: 1 }]);
    while ((await logEndOffset(connection, topic)) !== 0) await sleep(2);
  }
  const produce = await inTurns(contenders, round, { topic, kind: 'produce' });
  const fetch = round.fetches ? await inTurns(contenders, round, { topic, kind: 'fetch' }) : [];
  const expected = round.shape.requests * produceRequest(topic, round.shape).records;
  for (const { broker, connection } of contenders) {
    const end = await logEndOffset(connection, topic);
    if (end !== expected)
      throw new Error(`${broker.runtime.name} rejected requests: ${topic} ends at ${end}, not ${expected}`);
    await connection.send(DeleteTopics, { topicNames: [topic], timeoutMs: 10_000 }, { version: 5 });
  }
  await sleep(500);
  return { produce, fetch };
}

async function inTurns(
  contenders: readonly Contender[],
  { load, shape, turns }: Round,
  what: Pick<LoadOrder, 'topic' | 'kind'>,
): Promise<Sample[]> {
  const sums = contenders.map(({ broker, usesTls }) => ({ broker, usesTls, mebibytes: 0, seconds: 0, cpu: 0 }));
  const requests = shape.requests / turns;
  const each = { ...what, shape, requests, inFlight: shape.inFlight, keepsConnection: true };
  writeBack();
  for (let turn = 0; turn < turns; turn++) {
    for (const sum of orderOf(sums, turn + topics)) {
      const { port, pid } = sum.broker;
      const order: LoadOrder = { ...each, port, usesTls: sum.usesTls, firstBatch: turn * requests };
      const cpuBefore = cpuSeconds(pid);
      const { bytes, seconds } = await load.ask<LoadResult>(order);
      sum.cpu += cpuSeconds(pid) - cpuBefore;
      sum.mebibytes += bytes / (1 << 20);
      sum.seconds += seconds;
    }
  }
  return sums.map(({ mebibytes, seconds, cpu }) => {
    return { mebibytesPerSecond: mebibytes / seconds, cpuPerGibibyte: (cpu * 1000) / (mebibytes / 1024) };
  });
}

/** Each goes first as often as the others, and behind each of them: one leaves work behind, another a warm machine. */
function orderOf<T>(all: readonly T[], turn: number): T[] {
  const first = turn % all.length;
  const order = [...all.slice(first), ...all.slice(0, first)];
  return Math.floor(turn / all.length) % 2 === 0 ? order : order.toReversed();
}

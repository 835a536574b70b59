/**
 * Measures a producer's throughput while an attacker sends one small but expensive request per second. For comparison,
 * alternate runs replace that request with a harmless one of the same size.
 */
import { connect, type Socket } from 'node:net';
import { connectTo, createTopics, firstAcknowledgedRecord } from '@tidelog/harness';
import type { LoadJob, LoadResult } from '../programs/load.ts';
import { attacks, harmless, idempotentProducers, type Attack } from '../support/attacks.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { resultOf, type BenchmarkResult } from '../support/result.ts';
import { fastDeletion } from '../support/time-slices.ts';

const shape = { recordBytes: 1024, requestBytes: 16 << 10, acks: -1 };
/**
 * The producer's workload. It takes several seconds, so that each measurement overlaps several of the attacker's
 * requests.
 */
const job = { shape, kind: 'produce', requests: 48_000, inFlight: 16 } as const satisfies Partial<LoadJob>;
const everyMs = 1000;
/** Use aggressive retention, so that the produced data is deleted before the kernel writes it to disk. */
const settings = {
  ...fastDeletion,
  'log.segment.bytes': 1 << 28,
  'log.retention.bytes': 1 << 28,
  'log.retention.check.interval.ms': 1000,
};
const attackedTopic = 'attacked';

export const attackResilience: Benchmark = {
  name: 'attacks',
  description: 'producer throughput while an attacker sends small but expensive requests',
  async run({ rounds, note }) {
    await using broker = await prepareBroker(tidelog, settings);
    using producer = new ChildProgram('load.ts');
    broker.spawn();
    const connection = connectTo(broker.port);
    await firstAcknowledgedRecord(connection, 'warm');
    await createTopics(connection, [
      { name: attackedTopic, partitions: 1000 },
      { name: 'steady', partitions: 1 },
    ]);
    connection.close();
    const { port } = broker;
    const throughput = async (frame: Buffer): Promise<number> => {
      using _ = new RepeatingSender(port, frame);
      const { records, seconds } = await producer.run<LoadResult>({ ...job, port, topic: 'steady' });
      return records / seconds;
    };
    await throughput(idempotentProducers(attackedTopic, 5000));
    const results: BenchmarkResult[] = [];
    for (const attack of attacks) {
      note(attack.name);
      results.push(await measureAttack(attack, rounds, throughput));
    }
    return results;
  },
};

async function measureAttack({ name, frame }: Attack, rounds: number, throughput: (frame: Buffer) => Promise<number>) {
  const attack = frame(attackedTopic);
  const harmlessFrame = harmless('warm', attack.length);
  const values: number[] = [];
  const undisturbed: number[] = [];
  const phases = [
    { frame: harmlessFrame, throughputs: undisturbed },
    { frame: attack, throughputs: values },
  ];
  for (let round = 0; round < rounds; round++) {
    for (const { frame, throughputs } of phases) throughputs.push(await throughput(frame));
    phases.reverse();
  }
  return resultOf({
    part: 'attacks',
    name: `attack: ${name}`,
    unit: 'records/s',
    values,
    against: { name: 'harmless', values: undisturbed },
    goals: [{ kind: 'atLeast', value: 0.9, of: 'ratio' }],
  });
}

/** Sends a request frame immediately and then every second until disposed. Discards the responses. */
class RepeatingSender implements Disposable {
  readonly #socket: Socket;
  readonly #timer: NodeJS.Timeout;

  constructor(port: number, frame: Buffer) {
    this.#socket = connect({ port, host: '127.0.0.1', noDelay: true });
    this.#socket.on('error', () => undefined).resume();
    this.#socket.write(frame);
    this.#timer = setInterval(() => this.#socket.write(frame), everyMs);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#socket.destroy();
  }
}

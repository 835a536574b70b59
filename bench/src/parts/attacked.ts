/**
 * Measures a producer's throughput while an attacker sends one small but expensive request per second. The baseline,
 * measured alternately, sends a harmless request of the same size instead.
 */
import { connect, type Socket } from 'node:net';
import { connectTo, createTopics, firstAcknowledgedRecord } from '@tidelog/harness';
import type { LoadOrder, LoadResult } from '../programs/load.ts';
import { attacks, harmless, idempotentProducers, type Attack } from '../support/attacks.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { figureOf, type Figure } from '../support/figure.ts';
import { Forked } from '../support/forked.ts';
import type { Part } from '../support/part.ts';
import { deletingAtOnce } from '../support/short-turns.ts';

const shape = { recordBytes: 1024, requestBytes: 16 << 10, acks: -1 };
/** Takes several seconds, so that each measurement overlaps several of the attacker's requests. */
const order = { shape, kind: 'produce', requests: 48_000, inFlight: 16 } as const satisfies Partial<LoadOrder>;
const everyMs = 1000;
/** Aggressive retention deletes the data before the kernel writes it to disk. */
const settings = {
  ...deletingAtOnce,
  'log.segment.bytes': 1 << 28,
  'log.retention.bytes': 1 << 28,
  'log.retention.check.interval.ms': 1000,
};
const attackedTopic = 'attacked';

export const attacked: Part = {
  name: 'attacks',
  about: 'producer throughput while an attacker sends small but expensive requests',
  async run({ rounds, note }) {
    await using broker = await prepareBroker(tidelog, settings);
    using producer = new Forked('load.ts');
    broker.spawn();
    const connection = connectTo(broker.port);
    await firstAcknowledgedRecord(connection, 'warm');
    await createTopics(connection, [
      { name: attackedTopic, partitions: 1000 },
      { name: 'steady', partitions: 1 },
    ]);
    connection.close();
    const { port } = broker;
    const pace = async (frame: Buffer): Promise<number> => {
      using _ = new Repeated(port, frame);
      const { records, seconds } = await producer.ask<LoadResult>({ ...order, port, topic: 'steady' });
      return records / seconds;
    };
    await pace(idempotentProducers(attackedTopic, 5000));
    const figures: Figure[] = [];
    for (const attack of attacks) {
      note(attack.name);
      figures.push(await beside(attack, rounds, pace));
    }
    return figures;
  },
};

async function beside({ name, frame }: Attack, rounds: number, pace: (frame: Buffer) => Promise<number>) {
  const attack = frame(attackedTopic);
  const peaceful = harmless('warm', attack.length);
  const values: number[] = [];
  const undisturbed: number[] = [];
  const turns = [
    { frame: peaceful, paces: undisturbed },
    { frame: attack, paces: values },
  ];
  for (let round = 0; round < rounds; round++) {
    for (const { frame, paces } of turns) paces.push(await pace(frame));
    turns.reverse();
  }
  return figureOf({
    part: 'attacks',
    name: `attack: ${name}`,
    unit: 'records/s',
    values,
    against: { name: 'harmless', values: undisturbed },
    goals: [{ kind: 'atLeast', value: 0.9, of: 'ratio' }],
  });
}

/** Sends a request frame immediately and then every second until disposed. Discards the responses. */
class Repeated implements Disposable {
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

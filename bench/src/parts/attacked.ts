/**
 * What an honest producer keeps of its pace while somebody else sends a small request that asks for much once a second,
 * against the same with a harmless request of the same size, in turns.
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
/** Some seconds of work, so that several of the other requests fall into them. */
const order = { shape, kind: 'produce', requests: 48_000, inFlight: 16 } as const satisfies Partial<LoadOrder>;
const everyMs = 1000;
/** What was written is gone before the disk has to take it. */
const settings = {
  ...deletingAtOnce,
  'log.segment.bytes': 1 << 28,
  'log.retention.bytes': 1 << 28,
  'log.retention.check.interval.ms': 1000,
};
const attackedTopic = 'attacked';

export const attacked: Part = {
  name: 'attacked',
  about: 'an honest producer beside small requests that ask for much',
  async run({ rounds, note }) {
    await using broker = await prepareBroker(tidelog, settings);
    using producer = new Forked('load.ts');
    broker.spawn();
    const connection = connectTo(broker.port);
    await firstAcknowledgedRecord(connection, 'warm');
    await createTopics(connection, [
      { name: attackedTopic, partitions: 1000 },
      { name: 'honest', partitions: 1 },
    ]);
    connection.close();
    const { port } = broker;
    const pace = async (frame: Buffer): Promise<number> => {
      using _ = new Repeated(port, frame);
      const { records, seconds } = await producer.ask<LoadResult>({ ...order, port, topic: 'honest' });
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
    part: 'attacked',
    name: `beside ${name}`,
    unit: 'records/s',
    values,
    against: { name: 'harmless', values: undisturbed },
    goals: [{ kind: 'atLeast', value: 0.9, of: 'ratio' }],
  });
}

/** Sends a frame now and every second until it is disposed of; what comes back is dropped. */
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

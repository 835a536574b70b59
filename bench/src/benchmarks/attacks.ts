/**
 * Measures a producer's throughput while an attacker sends one small but expensive request per second. In the baseline,
 * the same connection sends a harmless request.
 */
import { connect, type Socket } from 'node:net';
import { attacks, harmless, idempotentProducers } from '../support/attacks.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { tidelog } from '../support/broker-process.ts';
import { createTopic, startBroker } from '../support/live-broker.ts';
import { LoadGenerator } from '../support/load-generator.ts';
import { alternate } from '../support/rounds.ts';
import { rateAndCpu, type Work } from '../support/work.ts';

const shape = { recordBytes: 1024, requestBytes: 16 << 10, acks: -1 };
/** A run takes several seconds, so that it overlaps several of the attacker's requests. */
const requests = 48_000;
const everyMs = 1000;
/** Use aggressive retention, so that the produced data is deleted before the kernel writes it to disk. */
const settings = {
  'log.segment.delete.delay.ms': 50,
  'log.segment.bytes': 1 << 28,
  'log.retention.bytes': 1 << 28,
  'log.retention.check.interval.ms': 1000,
};
const attackedTopic = 'attacked';

export const attackResilience: Benchmark = {
  name: 'attacks',
  description: 'producer throughput while an attacker sends small but expensive requests',
  async run({ rounds, scaled }) {
    await using broker = await startBroker(tidelog, settings);
    using load = new LoadGenerator();
    await createTopic(broker.connection, attackedTopic, 1000);
    await createTopic(broker.connection, 'steady');
    const produceBeside = async (frame: Buffer): Promise<Work> => {
      using _ = new RepeatingSender(broker.port, frame);
      return await load.produce(broker, { topic: 'steady', shape, requests: scaled(requests), inFlight: 16 });
    };
    await produceBeside(idempotentProducers(attackedTopic, 5000));
    const cases = [harmless, ...attacks].map(({ name, frame }) => ({ name, frame: frame(attackedTopic) }));
    const [undisturbed, ...attacked] = await alternate(cases, { rounds }, ({ frame }) => produceBeside(frame));
    return attacked.flatMap((series) => rateAndCpu([series, undisturbed], { name: series.name, counts: 'bytes' }));
  },
};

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

/** The application that produces to the topic. It labels each record and enters it in the ledger. */
import type { Kafka, Producer } from '@tidelog/client';
import { errorMessage, must } from '@tidelog/base';
import type { Ledger } from './core/ledger.ts';
import type { Note } from './core/narration.ts';
import { defaultProducer, keys, topic, type ProducerSettings } from './core/settings.ts';
import type { ProducerView } from './core/view.ts';
import type { Simulation } from './simulation.ts';
import { travelMs } from './wiretap.ts';

export const producerHost = 'producer';
const continuousIntervalMs = 1500;
/** A batch must fit into one of the topic's tiny segments. */
const batchBytes = 250;
/** With `acks=0`, a send succeeds when the record departs. The leader should have it within this time. */
const arrivalMs = 2 * travelMs;

export class OrderProducer {
  readonly #simulation: Simulation;
  readonly #kafka: Kafka;
  readonly #ledger: Ledger;
  readonly #report: (note: Note) => void;
  readonly #sentByInitial = new Map<string, number>();
  readonly #pending = new Set<string>();
  #settings = defaultProducer;
  #producer: Producer;
  #isContinuous = false;
  #nextKey = 0;

  constructor(simulation: Simulation, ledger: Ledger, report: (note: Note) => void) {
    this.#simulation = simulation;
    this.#kafka = simulation.connect(producerHost);
    this.#ledger = ledger;
    this.#report = report;
    this.#producer = this.#createProducer();
    simulation.every(continuousIntervalMs, () => {
      if (this.#isContinuous) this.#sendWithNextKey();
    });
  }

  get view(): ProducerView {
    return { ...this.#settings, isContinuous: this.#isContinuous, pending: [...this.#pending] };
  }

  /** Replaces the producer. The old one still delivers the records that it has accepted. */
  configure(changes: Partial<ProducerSettings>): void {
    // Each record that fails is reported by #deliver.
    this.#producer.close().catch(() => undefined);
    this.#settings = { ...this.#settings, ...changes };
    this.#producer = this.#createProducer();
  }

  toggleContinuous(): void {
    this.#isContinuous = !this.#isContinuous;
    if (this.#isContinuous) this.#sendWithNextKey();
  }

  dropNextAcknowledgment(): void {
    this.#simulation.wiretap.dropNextAcknowledgment();
    this.#report({ tone: 'quiet', text: 'You set the network to drop the next acknowledgment' });
  }

  #sendWithNextKey(): void {
    this.send(must(keys[this.#nextKey++ % keys.length]));
  }

  send(key: string | undefined): void {
    const initial = key?.charAt(0).toUpperCase() ?? '#';
    const count = (this.#sentByInitial.get(initial) ?? 0) + 1;
    this.#sentByInitial.set(initial, count);
    void this.#deliver(key, `${initial}${count}`);
  }

  async #deliver(key: string | undefined, value: string): Promise<void> {
    const { acks } = this.#settings;
    this.#ledger.onSent(key, value);
    this.#pending.add(value);
    try {
      const { partition } = await this.#producer.send(topic, { key, value });
      if (acks === 0) void this.#simulation.sleep(arrivalMs).then(() => this.#ledger.expectInLog(value, partition));
      else this.#ledger.onAcknowledged(value, partition);
    } catch (error) {
      this.#ledger.onFailed();
      this.#report({ tone: 'bad', text: `The producer could not deliver ${value}`, reason: errorMessage(error) });
    } finally {
      this.#pending.delete(value);
    }
  }

  #createProducer(): Producer {
    const { acks, idempotent, lingerMs } = this.#settings;
    return this.#kafka.producer({ acks, idempotent: idempotent && acks === 'all', lingerMs, batchBytes });
  }
}

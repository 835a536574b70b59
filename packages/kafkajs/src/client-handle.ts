/**
 * Owns the underlying client of a producer, consumer or admin client. `connect` creates it and `disconnect` closes it.
 */
import { Kafka, type RequestListener } from '@tidelog/client';
import { clientOptions, totalBackoffMs, type ClientSettings } from './settings.ts';
import { withKafkaJSErrors } from './translate-error.ts';

export class ClientHandle {
  readonly #settings: ClientSettings;
  readonly #watchers: readonly RequestListener[];
  #kafka: Promise<Kafka> | undefined;

  constructor(settings: ClientSettings, watchers: readonly RequestListener[]) {
    this.#settings = settings;
    this.#watchers = watchers;
  }

  get isConnected(): boolean {
    return this.#kafka !== undefined;
  }

  /** Creates the client if needed, and resolves when a broker has responded. */
  connect(): Promise<Kafka> {
    this.#kafka ??= withKafkaJSErrors(() => this.#open()).catch((error: unknown) => {
      this.#kafka = undefined;
      throw error;
    });
    return this.#kafka;
  }

  async disconnect(): Promise<void> {
    const kafka = this.#kafka;
    this.#kafka = undefined;
    await (await kafka?.catch(() => undefined))?.close();
  }

  async #open(): Promise<Kafka> {
    const { config, retry } = this.#settings;
    const requestListener: RequestListener = {
      onSent: (event) => this.#watchers.forEach((one) => one.onSent?.(event)),
      onCompleted: (event) => this.#watchers.forEach((one) => one.onCompleted?.(event)),
    };
    const kafka = new Kafka({ ...(await clientOptions(this.#settings)), requestListener });
    try {
      await kafka.cluster.connect({ timeoutMs: totalBackoffMs({ ...config.retry, ...retry }) });
      return kafka;
    } catch (error) {
      kafka.cluster.close();
      throw error;
    }
  }
}

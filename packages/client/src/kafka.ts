/**
 * Where an application begins: `new Kafka('localhost:9092')`. Nothing is connected before it is needed. Producers,
 * consumers and the admin client made here share connections and what is known of the cluster, and end with it.
 */
import { createNodeWorld, type Logger, type Millis, type OpenStream, type World } from '@tidelog/core';
import type { ConnectionSecurity } from '@tidelog/net';
import { Admin } from './admin/admin.ts';
import { parseBrokers } from './bootstrap.ts';
import { Cluster } from './cluster/cluster.ts';
import type { RequestListener } from './cluster/request-event.ts';
import { consoleLogger } from './console-logger.ts';
import { Consumer } from './consumer/consumer.ts';
import type { ConsumerOptions, MessageOf, TopicSelector } from './consumer/options.ts';
import type { ProducerOptions } from './producer/options.ts';
import { Producer } from './producer/producer.ts';
import { mechanismOf, type SaslOptions } from './sasl.ts';
import { ClientMetrics, type Prometheus } from './telemetry/metrics.ts';
import { tlsOf, type TlsOptions } from './tls.ts';

export interface KafkaOptions {
  /** `host:port` of some brokers, in a list or between commas; the others are found through them. */
  readonly brokers: string | readonly string[];
  /**
   * `true` for certificates that everybody trusts; else options of Node's `tls.connect`, such as `ca`, and `cert` and
   * `key` where brokers know their clients by certificate. Plaintext by default.
   */
  readonly tls?: TlsOptions | undefined;
  /** How to log in, where brokers ask for that: `{ mechanism: 'SCRAM-SHA-512', username, password }`. */
  readonly sasl?: SaslOptions | undefined;
  /** @internal For programs that secure connections for more than a client: in the place of `tls` and `sasl`. */
  readonly security?: ConnectionSecurity | undefined;
  /** Opens connections in its own way, through a proxy for instance; secured by it too where there is `tls`. */
  readonly openStream?: OpenStream | undefined;
  /** How this program is called in the brokers' logs, metrics and quotas; default `tidelog-client`. */
  readonly clientId?: string | undefined;
  /**
   * Gets lines such as `logger.warn({ topic }, 'message')`: `console` fits, and a pino logger. By default warnings are
   * on the console, such as that no broker answers.
   */
  readonly logger?: Logger | undefined;
  /** The module prom-client, in whose registry this client is then counted: see the README. */
  readonly metrics?: Prometheus | undefined;
  /** Is told of every request to a broker and of its answer. */
  readonly requestListener?: RequestListener | undefined;
  /** The most that any operation takes, retries included (default.api.timeout.ms); default 60 s. */
  readonly timeoutMs?: Millis | undefined;
  /** The most that one request takes (request.timeout.ms); default 30 s. */
  readonly requestTimeoutMs?: Millis | undefined;
  /** How long a connection may take until it is ready (socket.connection.setup.timeout.ms); default 10 s. */
  readonly connectTimeoutMs?: Millis | undefined;
  /** The waits between attempts grow from the first to the second; default 100 and 1,000 ms. */
  readonly retryBackoffMs?: Millis | undefined;
  readonly retryBackoffMaxMs?: Millis | undefined;
  /** How often what is known of the cluster is asked for again without a reason; default 5 minutes. */
  readonly metadataMaxAgeMs?: Millis | undefined;
  /** Clock, timers and network; a simulator gives its own. */
  readonly world?: World | undefined;
}

export class Kafka implements AsyncDisposable {
  /** For those who build on the client; applications do not need it. */
  readonly cluster: Cluster;
  /** For operators and set-up scripts: topics, configuration, groups. */
  readonly admin: Admin;
  readonly #metrics: ClientMetrics | undefined;
  /** What was made here and is not closed yet. */
  readonly #open = new Set<AsyncDisposable>();

  /** Takes options, or just the brokers: `new Kafka('localhost:9092')`. */
  constructor(options: string | KafkaOptions) {
    const {
      brokers,
      clientId = 'tidelog-client',
      logger = consoleLogger,
      metrics,
      openStream,
      world = createNodeWorld({ openStream }),
      tls,
      sasl,
      requestListener,
      security = { tls: tlsOf(tls), sasl: sasl && mechanismOf(sasl, world.random) },
      ...rest
    } = typeof options === 'string' ? { brokers: options } : options;
    const nameOf = (topicId: string): string | undefined => this.cluster.metadata.image.nameOf(topicId);
    this.#metrics = metrics && new ClientMetrics(metrics, { clientId, nameOf, next: requestListener });
    this.cluster = new Cluster({
      ...rest,
      world,
      logger,
      clientId,
      security,
      bootstrap: parseBrokers(brokers),
      requestListener: this.#metrics ?? requestListener,
    });
    this.admin = new Admin(this.cluster);
  }

  /**
   * Reads topics, alone or as a member of a group. Nothing is connected before the first message is wanted.
   *
   * @example for await (const { value } of kafka.consumer({ group: 'audit', topics: [orders] })) audit(value);
   */
  consumer<Choice extends TopicSelector>(options: ConsumerOptions<Choice>): Consumer<MessageOf<Choice>> {
    const consumer = new Consumer<MessageOf<Choice>>(this.cluster, options, () => {
      this.#open.delete(consumer);
      hideLag?.();
    });
    const hideLag = this.#metrics?.showLag(options.group, () => consumer.lag());
    this.#open.add(consumer);
    return consumer;
  }

  /**
   * Writes records: idempotent, with acks=all and in batches unless told otherwise.
   *
   * @example const { partition, offset } = await kafka.producer().send('orders', { key: 'o-1', value: 'one pizza' });
   */
  producer(options?: ProducerOptions): Producer {
    const producer = new Producer(this.cluster, options, () => this.#open.delete(producer));
    this.#open.add(producer);
    return producer;
  }

  /** Closes what was made here, in good order, then all connections. Rejects when records were not delivered. */
  async close(): Promise<void> {
    const end = (some: readonly AsyncDisposable[]) => Promise.allSettled(some.map((one) => one[Symbol.asyncDispose]()));
    // What their handlers are at may still write.
    const consumers = await end([...this.#open].filter((one) => one instanceof Consumer));
    const others = await end([...this.#open]);
    this.cluster.close();
    for (const one of [...consumers, ...others]) if (one.status === 'rejected') throw one.reason;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/**
 * The command line's way to a cluster, for the admin verbs: the client, with one attempt for each request, because
 * whoever types wants to know at once what is wrong. Verbs that must wait for something use its `cluster`.
 */
import { Kafka, KafkaError, routeTo, type Cluster, type KafkaOptions } from '@tidelog/client';
import { errorName, type Api, type RequestInputOf, type ResponseOf } from '@tidelog/protocol';

export type ClientIdentity = Pick<KafkaOptions, 'clientId' | 'tls' | 'sasl'>;

/** Whoever can be asked, once or patiently. */
export type Asking = Pick<Admin, 'send'>;

export class Admin implements AsyncDisposable {
  readonly kafka: Kafka;

  constructor(brokers: string, timeoutMs: number, { clientId = 'tidelog-cli', tls, sasl }: ClientIdentity = {}) {
    this.kafka = new Kafka({ brokers, clientId, tls, sasl, timeoutMs, requestTimeoutMs: timeoutMs });
  }

  get cluster(): Cluster {
    return this.kafka.cluster;
  }

  /** Asks the first broker that can be reached, or the one that alone knows. */
  async send<A extends Api>(api: A, request: RequestInputOf<A>, brokerId?: number): Promise<ResponseOf<A>> {
    return await this.cluster.requestOnce(
      brokerId === undefined ? routeTo.anyBroker : routeTo.broker(brokerId),
      api,
      request,
    );
  }

  /** Rejects where no broker answers. What else is wrong is left to the verb, which knows what it means. */
  async checkReachable(): Promise<void> {
    try {
      await this.cluster.metadata.refresh([]);
    } catch (error) {
      if (error instanceof KafkaError && error.code === 'NETWORK_EXCEPTION') throw error;
    }
  }

  /** Asks again where that helps: for what goes on while brokers come and go. */
  get patient(): Asking {
    return {
      send: (api, request, brokerId) =>
        this.cluster.request(brokerId === undefined ? routeTo.anyBroker : routeTo.broker(brokerId), api, request),
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kafka.close();
  }
}

/** Throws what a response says went wrong. */
export function check(errorCode: number, message: string | null | undefined, what: string): void {
  if (errorCode === 0) return;
  throw new Error(`${what}: ${errorName(errorCode)}${message ? `: ${message}` : ''}`);
}

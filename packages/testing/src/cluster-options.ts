/** The public options of `createCluster`. */
import type { KafkaOptions, SaslOptions } from '@tidelog/client';
import type { LogLine } from './log-line.ts';
import type { TopicOptions } from './records.ts';

/** Options for `createCluster`. */
export interface ClusterOptions {
  /**
   * Number of nodes. Node IDs run from 1 to this number, and every node is both a broker and a controller.
   *
   * @defaultValue 1
   */
  readonly brokers?: number;
  /**
   * The port of broker 1. Each further broker uses the next port. With `advertisedHost`, these are the ports of the
   * advertised listener. A fixed port accepts connections on 127.0.0.1 and, if the machine has IPv6, on ::1. Clusters
   * with the same ports cannot run at the same time.
   *
   * @defaultValue free ports
   */
  readonly port?: number | undefined;
  /**
   * The host name or IPv4 address by which an application in a container reaches this machine, such as
   * `host.docker.internal`. Each broker then opens a second listener on all network interfaces. Pass
   * `cluster.advertisedBootstrap` to the application. `cluster.bootstrap` stays on 127.0.0.1.
   *
   * @defaultValue The brokers listen only on the loopback interface.
   */
  readonly advertisedHost?: string | undefined;
  /**
   * The topics that the cluster starts with, by name. Other topics are created automatically on first use, unless
   * `auto.create.topics.enable` is false.
   *
   * @defaultValue `{}`
   */
  readonly topics?: Readonly<Record<string, TopicOptions>>;
  /**
   * Broker configuration for every node, with Kafka's keys, for example `{ 'num.partitions': 6 }`. These settings
   * override the kit's defaults, which its reference lists. A setting that would have no effect is rejected, and so are
   * the listeners, roles, voters and IDs, which the kit sets itself.
   *
   * @defaultValue `{}`
   */
  readonly settings?: Readonly<Record<string, string | number | boolean>>;
  /**
   * Where the nodes keep their data: in `'memory'`, or on `'disk'` in a temporary directory.
   *
   * @defaultValue `'memory'`
   */
  readonly storage?: 'memory' | 'disk';
  /**
   * Enables tiered storage, with a bucket in the cluster's `storage`. The records of a topic with
   * `'local.retention.ms': 1` move to the bucket within a fraction of a second, and are read from there.
   *
   * @defaultValue false
   */
  readonly tieredStorage?: boolean;
  /**
   * Serves Confluent's Schema Registry REST API on every broker. Its address is `cluster.schemaRegistryUrl`.
   *
   * @defaultValue false
   */
  readonly schemaRegistry?: boolean | undefined;
  /**
   * The default `timeoutMs` of the cluster's waits, in milliseconds.
   *
   * @defaultValue 30000
   */
  readonly waitTimeoutMs?: number;
  /**
   * The time limit of the kit's own operations, in milliseconds. These include starting and stopping brokers, creating
   * topics and moving leaders. After the limit, the operation throws an error with the brokers' latest warnings.
   *
   * @defaultValue 60000
   */
  readonly operationTimeoutMs?: number | undefined;
  /** The credentials for the kit's own requests, such as creating `topics`, if `settings` enable SASL. */
  readonly sasl?: SaslOptions;
  /**
   * The TLS options for the kit's own requests, such as `{ ca }`, if `settings` enable TLS. The brokers advertise
   * 127.0.0.1, so their certificate must include that IP address.
   */
  readonly tls?: KafkaOptions['tls'];
  /**
   * Receives every log entry of every node, at all levels.
   *
   * @defaultValue Log entries are discarded.
   */
  readonly onLog?: (line: LogLine) => void;
}

/** The address of a broker's PLAINTEXT listener. */
export interface BrokerAddress {
  /** The broker's `node.id`. */
  readonly id: number;
  /** Always `127.0.0.1`. */
  readonly host: string;
  /** TCP port, which stays the same across restarts and resets. */
  readonly port: number;
}

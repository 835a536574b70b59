/** Parses the `brokers` option (bootstrap.servers). */
import type { World } from '@tidelog/base';
import type { Endpoint } from '@tidelog/net';
import type { Bootstrap } from './cluster/any-broker.ts';
import { within } from './cluster/retry-deadline.ts';
import { KafkaError } from './kafka-error.ts';

const kafkaPort = 9092;
const protocolPrefix = /^(?:SASL_)?(?:PLAINTEXT|SSL):\/\//i;
/** The time limit for a `brokers` function. Without it, a call that hangs would block all metadata requests. */
const lookupTimeoutMs = 30_000;

/** Returns the current bootstrap addresses, for example from service discovery. */
export type BrokersLookup = () => string | readonly string[] | Promise<string | readonly string[]>;

/** Converts the `brokers` option. A function that fails causes a retriable NETWORK_EXCEPTION. */
export function bootstrapOf(brokers: string | readonly string[] | BrokersLookup, world: World): Bootstrap {
  if (typeof brokers !== 'function') return parseBrokers(brokers);
  return async () => {
    const found = new Promise<string | readonly string[]>((resolve) => resolve(brokers()));
    const addresses = await within(world, lookupTimeoutMs, found).catch((cause: unknown) => {
      const text = `Cannot get the bootstrap addresses from the brokers function: ${String(cause)}`;
      throw new KafkaError('NETWORK_EXCEPTION', text, { cause });
    });
    return parseBrokers(addresses);
  };
}

/**
 * Parses a list or a comma-separated string of bootstrap addresses. Each address is `host`, `host:port` or
 * `[::1]:port`. The port defaults to 9092. As in Kafka's Java client, a security protocol prefix such as `PLAINTEXT://`
 * is ignored: it does not enable TLS or SASL.
 *
 * @throws {KafkaError} `INVALID_ARGUMENT` if the list is empty or an address is malformed.
 */
export function parseBrokers(brokers: string | readonly string[]): Endpoint[] {
  const texts = (typeof brokers === 'string' ? brokers.split(',') : brokers).map((text) => text.trim());
  const endpoints = texts.filter((text) => text !== '').map(parseBroker);
  if (endpoints.length === 0) {
    throw new KafkaError(
      'INVALID_ARGUMENT',
      "No bootstrap brokers: specify at least one address, for example 'localhost:9092'",
    );
  }
  return endpoints;
}

function parseBroker(text: string): Endpoint {
  const match = /^(?:\[([^\]]+)\]|([^\s:/[\]]+))(?::(\d{1,5}))?$/.exec(text.replace(protocolPrefix, ''));
  const port = Number(match?.[3] ?? kafkaPort);
  if (match === null || port === 0 || port > 65_535) {
    throw new KafkaError(
      'INVALID_ARGUMENT',
      `Invalid broker address "${text}": expected host:port, or [host]:port for an IPv6 address`,
    );
  }
  return { host: match[1] ?? match[2] ?? '', port };
}

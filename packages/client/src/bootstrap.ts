/** Parses the `brokers` option (bootstrap.servers). */
import type { Endpoint } from '@tidelog/net';
import { KafkaError } from './kafka-error.ts';

const kafkaPort = 9092;

/**
 * Parses a list or a comma-separated string of bootstrap addresses. Each address is `host`, `host:port` or
 * `[::1]:port`. The port defaults to 9092.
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
  const match = /^(?:\[([^\]]+)\]|([^\s:/[\]]+))(?::(\d{1,5}))?$/.exec(text);
  const port = Number(match?.[3] ?? kafkaPort);
  if (match === null || port === 0 || port > 65_535) {
    throw new KafkaError(
      'INVALID_ARGUMENT',
      `Invalid broker address "${text}": expected host:port, without a protocol prefix`,
    );
  }
  return { host: match[1] ?? match[2] ?? '', port };
}

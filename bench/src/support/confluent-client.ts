/** Loads Confluent's client. It is not a dependency, because installing it can mean compiling librdkafka. */
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { must } from '@tidelog/base';
import type { Consumer, Producer } from 'kafkajs';

/** A directory in which `@confluentinc/kafka-javascript` is installed. */
export const confluentDirectory = process.env['TIDELOG_BENCH_CONFLUENT'];

/** The client takes librdkafka's settings, and the methods that the benchmarks call are those of kafkajs. */
interface ConfluentKafka {
  producer(settings: object): Producer;
  consumer(settings: object): Consumer;
}

export function confluentKafka(broker: string): ConfluentKafka {
  const load = createRequire(resolve(must(confluentDirectory), 'package.json'));
  const library = load('@confluentinc/kafka-javascript') as {
    KafkaJS: { Kafka: new (settings: object) => ConfluentKafka };
  };
  return new library.KafkaJS.Kafka({ 'bootstrap.servers': broker, log_level: 3 });
}

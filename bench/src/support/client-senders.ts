/** A common `send` interface for the compared clients. It sends one keyed record with acks=all. */
import { Kafka } from '@tidelog/client';
import { Producer as PlatformaticProducer, stringSerializers } from '@platformatic/kafka';
import kafkajs from 'kafkajs';
import type { ClientName, ClientWork } from './client-work.ts';

export interface Sender {
  send(key: string, value: string): Promise<unknown>;
  close(): Promise<unknown>;
}

export function openSender(work: ClientWork): Promise<Sender> {
  return openers[work.client](work);
}

const openers: Readonly<Record<ClientName, (work: ClientWork) => Promise<Sender>>> = {
  tidelog: ({ port, topic }) => {
    const kafka = new Kafka(`127.0.0.1:${port}`);
    const producer = kafka.producer();
    return Promise.resolve({ send: (key, value) => producer.send(topic, { key, value }), close: () => kafka.close() });
  },
  // kafkajs and @platformatic/kafka run without idempotence, because it would limit them to one send in flight.
  kafkajs: async ({ port, topic }) => {
    const { Kafka: KafkaJs, logLevel } = kafkajs;
    const producer = new KafkaJs({ brokers: [`127.0.0.1:${port}`], logLevel: logLevel.ERROR }).producer();
    await producer.connect();
    return {
      send: (key, value) => producer.send({ topic, acks: -1, messages: [{ key, value }] }),
      close: () => producer.disconnect(),
    };
  },
  platformatic: ({ port, topic }) => {
    const producer = new PlatformaticProducer({
      clientId: 'bench',
      bootstrapBrokers: [`127.0.0.1:${port}`],
      serializers: stringSerializers,
    });
    return Promise.resolve({
      send: (key, value) => producer.send({ acks: -1, messages: [{ topic, key, value }] }),
      close: () => producer.close(),
    });
  },
};

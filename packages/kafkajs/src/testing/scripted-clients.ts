/** Fixtures for unit tests: a real producer or consumer that is connected to the client's `ScriptedBroker`. */
import { ScriptedBroker } from '@tidelog/client/testing/scripted-broker';
import { onTestFinished } from 'vitest';
import { Kafka, logLevel, type ConsumerConfig } from '../index.ts';

/** The only partition that the consumer is assigned at first. */
export const orders0 = { topic: 'orders', partition: 0 };

function kafkaOf({ address }: ScriptedBroker): Kafka {
  return new Kafka({ brokers: [address], logLevel: logLevel.NOTHING });
}

/** Returns a consumer that has not run yet. Its partition has the messages a, b and c. */
export async function scriptedConsumer(config: Partial<ConsumerConfig> = {}) {
  const broker = await ScriptedBroker.start();
  broker.append('orders-0', 'abc');
  const consumer = kafkaOf(broker).consumer({ groupId: 'billing', groupProtocol: 'consumer', ...config });
  onTestFinished(() => consumer.disconnect());
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  const committedAtStop = async (): Promise<number | undefined> => {
    await consumer.stop();
    return broker.commits.get('orders-0')?.committedOffset;
  };
  return { broker, consumer, committedAtStop };
}

/** Returns a transactional producer that has no topic metadata yet. */
export async function scriptedProducer(broker: ScriptedBroker) {
  const producer = kafkaOf(broker).producer({ transactionalId: 'shop' });
  onTestFinished(() => producer.disconnect());
  await producer.connect();
  return producer;
}

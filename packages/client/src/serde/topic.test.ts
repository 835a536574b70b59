import { expectTypeOf, test } from 'vitest';
import { double, string, topic, type Consumer, type Kafka, type Message } from '../public.ts';

const names = topic('names', { value: string });
const prices = topic('prices', { value: double });

test("a message's topic selects the type of its value", () => {
  expectTypeOf(async (kafka: Kafka) => {
    const consumer = kafka.consumer({ topics: [names, prices, 'raw'] });
    for await (const { topic: name, value } of consumer) {
      if (name === 'names') expectTypeOf(value).toEqualTypeOf<string>();
      else if (name === prices.name) expectTypeOf(value).toEqualTypeOf<number>();
      else expectTypeOf(value).toEqualTypeOf<Buffer | null>();
    }
    for await (const message of kafka.shareConsumer({ group: 'g', topics: [names, prices, 'raw'] }))
      if (message.topic === 'prices') expectTypeOf(message.value).toEqualTypeOf<number>();
    await consumer.runBatches(({ topic: name, messages }) => {
      if (name === 'names') expectTypeOf(messages.map(({ value }) => value)).toEqualTypeOf<string[]>();
    });
    await consumer.transform(kafka.producer(), (batch) => {
      if (batch.topic === 'names') for (const { value } of batch) expectTypeOf(value).toEqualTypeOf<string>();
    });
    for await (const batch of consumer.batches())
      if (batch.topic === 'prices') for (const { value } of batch) expectTypeOf(value).toEqualTypeOf<number>();
    await consumer.subscribe([names, 'raw']);
    // @ts-expect-error the loop above would take these numbers for bytes
    await consumer.subscribe([topic('other', { value: double })]);
    const general: Consumer<Message<Buffer | null, string>> = kafka.consumer({ topics: [names] });
    await general.subscribe([topic('other', { value: string })]);
  }).toBeFunction();
});

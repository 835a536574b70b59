import { Metadata, ScriptedBroker } from '@tidelog/client/testing/scripted-broker';
import { expect, test } from 'vitest';
import { ClientHandle } from './client-handle.ts';
import { Kafka, logLevel } from './index.ts';

test.each(['producer', 'consumer', 'admin'] as const)(
  'disconnect() of the %s neither waits for a pending connect() nor rejects it',
  async (kind) => {
    const broker = await ScriptedBroker.start();
    const kafka = new Kafka({ brokers: [broker.address], logLevel: logLevel.NOTHING });
    const client = kind === 'consumer' ? kafka.consumer({ groupId: 'billing' }) : kafka[kind]();
    // The broker responds only after the disconnect.
    const disconnected = broker.delayNext(Metadata, () => client.disconnect());
    await Promise.all([client.connect(), disconnected]);
    if ('send' in client)
      await expect(client.send({ topic: 'orders', messages: [{ value: 'a' }] })).rejects.toThrow('disconnected');
  },
);

test('a connect() that succeeds after disconnect() closes its client', async () => {
  const broker = await ScriptedBroker.start();
  const config = { brokers: [broker.address], logLevel: logLevel.NOTHING };
  const logger = new Kafka(config).logger();
  const handle = new ClientHandle({ config, logger, retry: undefined, metadataMaxAge: undefined }, []);
  const [kafka] = await Promise.all([handle.connect(), handle.disconnect()]);
  expect(kafka.cluster.isClosed).toBe(true);
});

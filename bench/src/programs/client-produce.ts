/**
 * Child process that produces keyed records with acks=all, one per `send` call and `inFlight` at a time. Receives a
 * `ProduceJob` and returns a `ClientSpeed`. It first sends a tenth as many records to warm up.
 */
import { answerOrders } from '../support/answer-orders.ts';
import { openSender, type Sender } from '../support/client-senders.ts';
import { measureSpeed, type ClientSpeed, type ClientWork } from '../support/client-work.ts';

export interface ProduceOrder extends ClientWork {
  readonly inFlight: number;
}

answerOrders(run);

async function run(order: ProduceOrder): Promise<ClientSpeed> {
  const client = await openSender(order);
  const value = 'x'.repeat(order.valueBytes);
  await sendAll(client, value, { ...order, records: order.records / 10 });
  const speedOf = measureSpeed();
  await sendAll(client, value, order);
  const speed = speedOf(order.records);
  await client.close();
  return speed;
}

async function sendAll(client: Sender, value: string, { records, inFlight }: ProduceOrder): Promise<void> {
  let next = 0;
  const sendOneByOne = async (): Promise<void> => {
    while (next < records) await client.send(`key-${next++ % 10_000}`, value);
  };
  await Promise.all(Array.from({ length: inFlight }, sendOneByOne));
}

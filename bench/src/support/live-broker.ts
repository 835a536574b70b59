/** A single running broker with a connection to it. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeSettings } from '@tidelog/config';
import { connectTo, createTopics, firstAcknowledgedRecord, logEndOffset, type NodeProcess } from '@tidelog/harness';
import type { Connection } from '@tidelog/net';
import { DeleteTopics } from '@tidelog/protocol';
import { prepareBroker, productLabels, type Product } from './broker-process.ts';

export interface LiveBroker extends AsyncDisposable {
  /** The name under which its samples are reported. */
  readonly name: string;
  readonly process: NodeProcess;
  readonly pid: number;
  readonly port: number;
  readonly connection: Connection;
}

/** Starts a broker and resolves when it has acknowledged a record on the topic `warm`. */
export async function startBroker(product: Product, settings: NodeSettings = {}): Promise<LiveBroker> {
  await using stack = new AsyncDisposableStack();
  const process = stack.use(await prepareBroker(product, settings));
  process.spawn();
  // On a busy machine, a JVM can take longer to start than `firstAcknowledgedRecord` waits.
  if (product.name === 'kafka') await process.ready();
  const { pid, port } = process;
  const connection = stack.adopt(connectTo(port), (opened) => opened.close());
  await firstAcknowledgedRecord(connection, 'warm');
  const owned = stack.move();
  const name = productLabels[product.name];
  return { name, process, pid, port, connection, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

let topicCount = 0;

/** Returns an unused topic name. All names have the same length, so that requests have the same size. */
export function newTopicName(): string {
  return `bench-${String(topicCount++).padStart(4, '0')}`;
}

/** Creates a topic on a single broker and waits until the broker leads it. */
export async function createTopic(connection: Connection, name: string, partitions = 1): Promise<void> {
  await createTopics(connection, [{ name, partitions }]);
  while ((await logEndOffset(connection, name)) !== 0) await sleep(2);
}

export async function deleteTopic(connection: Connection, name: string): Promise<void> {
  await connection.send(DeleteTopics, { topicNames: [name], timeoutMs: 10_000 }, { version: 5 });
}

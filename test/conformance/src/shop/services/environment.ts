/** The connection settings and record types that the shop's services share. */
import { readFileSync } from 'node:fs';
import { json, Kafka, type Queue } from '@tidelog/client';
import { SchemaRegistry } from '@tidelog/schemas';
import { Kafka as KafkaJs } from 'kafkajs';

export interface Environment {
  /** The name of the process, which is stable across deploys. */
  readonly instance: string;
  /** Release 2 adds coupons to the schema of the orders. */
  readonly release: 1 | 2;
  readonly username: string;
  readonly password: string;
  readonly brokers: string[];
  readonly registryUrls: string[];
}

export interface Order {
  readonly id: number;
  readonly item: string;
  readonly quantity: number;
  readonly address: string;
  readonly coupon?: string | null;
}

export interface Receipt extends Order {
  readonly cents: number;
}

export const environment = JSON.parse(process.env['SHOP'] ?? '') as Environment;
const { instance: clientId, release, username, password, brokers, registryUrls } = environment;
const tls = { ca: readFileSync('certs/ca.pem') };

const fields = [
  { name: 'id', type: 'int' },
  { name: 'item', type: 'string' },
  { name: 'quantity', type: 'int' },
  { name: 'address', type: 'string' },
] as const;
const coupon = { name: 'coupon', type: ['null', 'string'], default: null } as const;
const registry = new SchemaRegistry({ url: registryUrls, auth: { username, password }, tls });
export const orderSerde =
  release === 1
    ? registry.avro({ type: 'record', name: 'Order', fields })
    : registry.avro({ type: 'record', name: 'Order', fields: [...fields, coupon] });

export function connect(): Kafka {
  return new Kafka({ clientId, brokers, tls, sasl: { mechanism: 'SCRAM-SHA-512', username, password } });
}

export function connectDropIn(): KafkaJs {
  return new KafkaJs({ clientId, brokers, ssl: tls, sasl: { mechanism: 'scram-sha-512', username, password } });
}

export function receiptQueue(kafka: Kafka): Queue<Receipt> {
  return kafka.queue('receipts', { value: json<Receipt>() });
}

/** Reports that the service has started, and resolves on SIGTERM. */
export async function serve(): Promise<void> {
  await new Promise((resolve) => {
    process.once('SIGTERM', resolve);
    process.send?.('started');
  });
}

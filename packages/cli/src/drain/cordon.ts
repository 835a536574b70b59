/** Cordons brokers (KIP-1066), so that the controller places no new replicas on them. */
import type { Admin, Kafka } from '@tidelog/client';
import { DescribeLogDirs } from '@tidelog/protocol';
import { supportsApi, upgradeRequired } from '../support/admin.ts';

export const cordonedKey = 'cordoned.log.dirs';

/** An older broker would store the setting and ignore it. */
export function supportsCordoning(kafka: Kafka): Promise<boolean> {
  return supportsApi(kafka, DescribeLogDirs, 5);
}

export async function requireCordoning(kafka: Kafka): Promise<void> {
  if (!(await supportsCordoning(kafka))) throw upgradeRequired(`The brokers do not support ${cordonedKey}`);
}

/** Cordons or uncordons all log directories of the brokers. The brokers may be down. */
export async function cordonBrokers(admin: Admin, ids: Iterable<number>, isCordoned: boolean): Promise<void> {
  const configs = { [cordonedKey]: isCordoned ? '*' : null };
  const updates = Array.from(ids, (broker) => ({ resource: { broker }, configs }));
  await admin.incrementalAlterConfigs(updates, { viaAnyBroker: true, retry: false });
}

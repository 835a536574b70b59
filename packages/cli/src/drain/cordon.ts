/** Cordons brokers (KIP-1066), so that the controller places no new replicas on them. */
import type { Admin } from '@tidelog/client';

export const cordonedKey = 'cordoned.log.dirs';

/** Cordons or uncordons all log directories of the brokers. The brokers may be down. */
export async function cordonBrokers(admin: Admin, ids: Iterable<number>, isCordoned: boolean): Promise<void> {
  const configs = { [cordonedKey]: isCordoned ? '*' : null };
  const updates = Array.from(ids, (broker) => ({ resource: { broker }, configs }));
  await admin.incrementalAlterConfigs(updates, { viaAnyBroker: true, retry: false });
}

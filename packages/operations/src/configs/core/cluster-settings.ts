import { KafkaError } from '@tidelog/client';
import type { ConfigChange } from './cleanup-change.ts';

/** The controller and all brokers must agree on these. On one broker, `balancer.mode=paused` only stalls its moves. */
const clusterKeys = new Set(['balancer.mode', 'replace.lost.replicas.after.ms']);

/** @throws {KafkaError} `INVALID_CONFIG` if the change sets a key on one broker that only works for the cluster. */
export function checkConfigScope({ resource, configs }: ConfigChange): void {
  if (!('broker' in resource) || resource.broker === null) return;
  const key = Object.keys(configs).find((name) => clusterKeys.has(name) && configs[name] !== null);
  if (key === undefined) return;
  const fix = 'Set the default of all brokers instead, with --entity-type brokers --entity-default';
  throw new KafkaError('INVALID_CONFIG', `Cannot set ${key} on one broker, because it applies to the cluster. ${fix}`);
}

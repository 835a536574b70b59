import type { MetadataImage } from '@tidelog/metadata';

/** Returns the brokers whose log directories are all cordoned, by a drain or by an operator. */
export function cordonedBrokers({ cluster, configs }: MetadataImage): ReadonlySet<number> {
  const isCordoned = (id: number): boolean => configs.broker(id).get('cordoned.log.dirs')?.trim() === '*';
  return new Set([...cluster.brokers.keys()].filter(isCordoned));
}

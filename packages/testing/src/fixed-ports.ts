/** Validates the options that set a test cluster's addresses. */
import { checkAdvertisedHost } from '@tidelog/config';
import type { ClusterOptions } from './cluster-options.ts';

/** Returns the ports that the `port` option fixes, one for each broker. Throws if an address option is invalid. */
export function fixedPorts({ brokers = 1, port, advertisedHost }: ClusterOptions): number[] {
  if (advertisedHost !== undefined) checkAdvertisedHost(advertisedHost);
  if (port === undefined) return [];
  const highest = 65_536 - brokers;
  if (!Number.isInteger(port) || port < 1 || port > highest) {
    throw new Error(`invalid port ${port}: expected an integer from 1 to ${highest}`);
  }
  return Array.from({ length: brokers }, (_, i) => port + i);
}

import { hostname } from 'node:os';

/** Returns the host to advertise for a listener without one. As in Kafka, this is the machine's host name. */
export function localHostName(): string {
  return hostname();
}

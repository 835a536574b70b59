/** What each listener demands of a connection: `listener.security.protocol.map`, by the listener's name. */
import { ConfigError, splitList, type ConfigReader, type Endpoint } from '@tidelog/config';
import { isLoopback } from '@tidelog/core';

/** Kafka's names in the order of their numbers, which registrations carry. */
const protocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;

export type SecurityProtocol = (typeof protocols)[number];

export type SecurityProtocols = ReadonlyMap<string, SecurityProtocol>;

export function protocolNumber(protocol: SecurityProtocol | undefined): number {
  return protocol === undefined ? 0 : protocols.indexOf(protocol);
}

export function usesTls(protocol: SecurityProtocol | undefined): boolean {
  return protocol === 'SSL' || protocol === 'SASL_SSL';
}

/** Of this node's listeners, and of those by which it reaches others. */
export function securityProtocolsOf(
  reader: ConfigReader,
  listeners: readonly Endpoint[],
  controllerNames: readonly string[],
): SecurityProtocols {
  const key = 'listener.security.protocol.map';
  const map = new Map<string, SecurityProtocol>();
  for (const entry of splitList(reader.string(key))) {
    const [name = '', text = ''] = entry.split(':');
    const protocol = protocols.find((protocol) => protocol === text.toUpperCase());
    if (protocol === undefined) {
      throw new ConfigError(key, `${key}: "${entry}" is not NAME:PROTOCOL with one of ${protocols.join(', ')}`);
    }
    map.set(name.toUpperCase(), protocol);
  }
  const names = new Set([...listeners.map(({ listenerName }) => listenerName), ...controllerNames]);
  const isSecured = listeners.some(({ listenerName }) => (map.get(listenerName) ?? 'PLAINTEXT') !== 'PLAINTEXT');
  const wouldBeAGap = (name: string): boolean =>
    isSecured && listeners.some(({ listenerName, host }) => listenerName === name && !isLoopback(host));
  for (const name of names) {
    // As in Kafka, a controller listener that the map does not name is plaintext while the map is left at its default,
    // but not beside listeners that are secured: whoever reaches a controller can change everything.
    const isPlaintext = !reader.isSet(key) && controllerNames.includes(name) && !wouldBeAGap(name);
    if (!map.has(name) && isPlaintext) map.set(name, 'PLAINTEXT');
    if (!map.has(name)) throw new ConfigError(key, `${key} has no protocol for the listener ${name}`);
  }
  return map;
}

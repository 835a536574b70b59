/** Parses `listener.security.protocol.map`, which assigns a security protocol to each listener name. */
import { ConfigError, splitList, type ConfigReader, type Endpoint } from '@tidelog/config';
import { isLoopback } from '@tidelog/base';

/** Kafka's security protocols. The index is the protocol ID used in broker and controller registrations. */
const protocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;

export type SecurityProtocol = (typeof protocols)[number];

export type SecurityProtocols = ReadonlyMap<string, SecurityProtocol>;

export function protocolNumber(protocol: SecurityProtocol | undefined): number {
  return protocol === undefined ? 0 : protocols.indexOf(protocol);
}

export function usesTls(protocol: SecurityProtocol | undefined): boolean {
  return protocol === 'SSL' || protocol === 'SASL_SSL';
}

/** Returns the security protocols of this node's listeners and of the controller listeners that it connects to. */
export function securityProtocolsOf(
  reader: ConfigReader,
  listeners: readonly Endpoint[],
  controllerNames: readonly string[],
): SecurityProtocols {
  const key = 'listener.security.protocol.map';
  const map = new Map<string, SecurityProtocol>();
  for (const entry of splitList(reader.get(key))) {
    const [name = '', text = ''] = entry.split(':');
    const protocol = protocols.find((protocol) => protocol === text.toUpperCase());
    if (protocol === undefined) {
      throw new ConfigError(
        key,
        `${key}: invalid entry "${entry}": expected NAME:PROTOCOL, where PROTOCOL is one of ${protocols.join(', ')}`,
      );
    }
    map.set(name.toUpperCase(), protocol);
  }
  const names = new Set([...listeners.map(({ listenerName }) => listenerName), ...controllerNames]);
  const isSecured = listeners.some(({ listenerName }) => (map.get(listenerName) ?? 'PLAINTEXT') !== 'PLAINTEXT');
  const wouldBeExposed = (name: string): boolean =>
    isSecured && listeners.some(({ listenerName, host }) => listenerName === name && !isLoopback(host));
  for (const name of names) {
    // As in Kafka, an unmapped controller listener defaults to PLAINTEXT if the map is not set. That default does not
    // apply if the controller listener is on a non-loopback address and the node has secured listeners, because
    // unsecured access to a controller gives full control of the cluster.
    const isPlaintext = !reader.isSet(key) && controllerNames.includes(name) && !wouldBeExposed(name);
    if (!map.has(name) && isPlaintext) map.set(name, 'PLAINTEXT');
    if (!map.has(name)) throw new ConfigError(key, `${key} has no protocol for the listener ${name}`);
  }
  return map;
}

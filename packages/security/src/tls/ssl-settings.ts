/**
 * Looks up TLS settings. As in Kafka, `listener.name.<listener>.ssl.x` overrides `ssl.x` for that listener. Client
 * properties use the same keys and defaults.
 */
import { brokerDefinition, type BrokerKey, type Properties } from '@tidelog/config';

export interface SslSettings {
  /** Returns the value of a setting, or an empty string if it is not set and has no default. */
  of(key: BrokerKey): string;
  /** Returns the key to name in an error message: the listener-prefixed key if it is set, otherwise `key`. */
  nameOf(key: BrokerKey): string;
}

export function sslSettings(texts: Properties, listenerName?: string): SslSettings {
  const nameOf = (key: BrokerKey): string => {
    const ownKey = `listener.name.${listenerName?.toLowerCase()}.${key}`;
    return listenerName !== undefined && texts.has(ownKey) ? ownKey : key;
  };
  return { nameOf, of: (key) => (texts.get(nameOf(key)) ?? brokerDefinition(key)?.default ?? '').trim() };
}

/**
 * Where the settings of TLS stand: for one listener `listener.name.<listener>.ssl.x` comes before `ssl.x`, as in Kafka.
 * The properties of a client have the same keys and defaults.
 */
import { brokerDefinition, type Properties } from '@tidelog/config';

export interface SslTexts {
  /** "" where neither is set and there is no default. */
  of(key: string): string;
  /** What to call the key when its value is wrong: the one that is set. */
  nameOf(key: string): string;
}

export function sslTexts(texts: Properties, listenerName?: string): SslTexts {
  const nameOf = (key: string): string => {
    const ownKey = `listener.name.${listenerName?.toLowerCase()}.${key}`;
    return listenerName !== undefined && texts.has(ownKey) ? ownKey : key;
  };
  return { nameOf, of: (key) => (texts.get(nameOf(key)) ?? brokerDefinition(key)?.default ?? '').trim() };
}

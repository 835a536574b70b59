/**
 * Settings as typed values. A value that its key does not allow is an error whenever it is asked for; a key that Kafka
 * does not know has no effect and is told as a warning with the nearest one, because what surrounds a broker (other
 * distributions of Kafka, Kubernetes) sets some of its own; so is a key of Kafka's that nothing reads here.
 */
import type { ConfigValue } from '../config-definition.ts';
import { brokerDefinition, configDefinitions } from '../config-tables.ts';
import { ConfigError, defaultValue, parseConfigValue } from '../config-value.ts';
import { nearestKey } from '../nearest-key.ts';
import { unreadKey } from '../unread-keys.ts';
import type { Checks } from './checks.ts';
import { authorizerKeys } from './extra-keys.ts';
import { imageSecretKeys } from './image-secrets.ts';
import type { Properties } from './properties.ts';

export class ConfigReader {
  readonly texts: Properties;
  readonly warnings: readonly string[];
  /** What is set, or needed and not set, as found: always the same error for the same key. */
  readonly #values = new Map<string, ConfigValue | ConfigError>();

  /** `given`: what of it somebody has set, and is told about. */
  constructor(texts: Properties, given: Properties = texts) {
    this.texts = texts;
    this.warnings = warningsOf(given);
  }

  /** Looks at every value, also at those that nobody asks for. */
  checkAll(checks: Checks): void {
    for (const key of this.texts.keys()) if (brokerDefinition(key) !== undefined) checks.run(() => this.#value(key));
  }

  /** The key for one listener, where that is set: `listener.name.<listener>.<key>`. */
  keyFor(listener: string, key: string): string {
    const own = `listener.name.${listener.toLowerCase()}.${key}`;
    return this.isSet(own) ? own : key;
  }

  /** The same for SASL, where `listener.name.<listener>.<mechanism>.<key>` comes first. */
  saslKeyFor({ listener, mechanism }: { readonly listener: string; readonly mechanism: string }, key: string): string {
    const own = `listener.name.${listener.toLowerCase()}.${mechanism.toLowerCase()}.${key}`;
    return this.isSet(own) ? own : this.keyFor(listener, key);
  }

  isSet(key: string): boolean {
    return this.texts.has(key);
  }

  number(key: string): number {
    const value = this.#value(key);
    if (typeof value !== 'number') throw new ConfigError(key, `${key} must be set to a number`);
    return value;
  }

  boolean(key: string): boolean {
    return this.#value(key) === true;
  }

  string(key: string): string {
    const value = this.#value(key);
    if (typeof value !== 'string') throw new ConfigError(key, `${key} must be set`);
    return value;
  }

  optionalString(key: string): string | undefined {
    const value = this.#value(key);
    return typeof value === 'string' && value !== '' ? value : undefined;
  }

  list(key: string): readonly string[] {
    const value = this.#value(key);
    return Array.isArray(value) ? (value as readonly string[]) : [];
  }

  #value(key: string): ConfigValue {
    let value = this.#values.get(key);
    if (value === undefined) this.#values.set(key, (value = parsed(key, this.texts.get(key))));
    if (value instanceof ConfigError) throw value;
    return value;
  }
}

function parsed(key: string, text: string | undefined): ConfigValue | ConfigError {
  const definition = brokerDefinition(key);
  if (definition === undefined) return new ConfigError(key, `${key} is not a configuration key`);
  if (text === undefined && definition.default === undefined) {
    return new ConfigError(key, `${key} must be set: ${definition.documentation}`);
  }
  try {
    return text === undefined ? defaultValue(definition) : parseConfigValue(definition, text);
  } catch (error) {
    if (error instanceof ConfigError) return error;
    throw error;
  }
}

/** What is no key of Kafka's, and has a meaning all the same. */
const otherKeys: readonly string[] = [...authorizerKeys, ...imageSecretKeys];

/** One line for all keys of a kind: some environments have dozens. */
function warningsOf(texts: Properties): string[] {
  const known = [...configDefinitions.broker.keys()];
  const unknown: string[] = [];
  const unread = new Map<string, string[]>();
  for (const [key, text] of texts) {
    const definition = brokerDefinition(key);
    const why = unreadKey(key)?.why;
    if (definition === undefined && !otherKeys.includes(key)) {
      const nearest = nearestKey(key, known);
      unknown.push(nearest === undefined ? key : `${key} (did you mean ${nearest}?)`);
    } else if (why !== undefined && text.trim() !== definition?.default) {
      unread.set(why, [...(unread.get(why) ?? []), key]);
    }
  }
  return [
    ...(unknown.length === 0 ? [] : [`set, but no keys of Kafka, and without effect: ${unknown.join(', ')}`]),
    ...Array.from(unread, ([why, keys]) => `set, but without effect, as ${why}: ${keys.join(', ')}`),
  ];
}

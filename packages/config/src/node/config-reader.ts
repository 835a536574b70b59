/**
 * Reads a node's static settings one key at a time, for the validation at startup and for the keys that a listener can
 * override. Reading an invalid value throws. Everything else reads `Settings`, which requires all values to be valid.
 *
 * An unknown key is not an error, because other Kafka distributions and Kubernetes set variables of their own. It
 * causes a warning that suggests the closest known key. The exception is a near miss of a critical key.
 */
import { getOrCreate } from '@tidelog/base';
import type { ConfigValue } from '../config-definition.ts';
import {
  brokerDefinition,
  configDefinitions,
  unprefixedKey,
  type BrokerKey,
  type BrokerSettings,
} from '../config-tables.ts';
import { ConfigError } from '../config-value.ts';
import { isCriticalKey, nearMissOf, unknownKeyText } from '../near-misses.ts';
import { nearestKey } from '../suggestions.ts';
import { settingOf } from '../settings.ts';
import { budgetKeyError } from '../state-limits.ts';
import type { Checks } from './checks.ts';
import { authorizerKeys } from './extra-keys.ts';
import { imageSecretKeys } from './image-secrets.ts';
import type { Properties } from './properties.ts';

/** A key with or without a listener prefix. The unprefixed key determines the type of the value. */
type ListenerKey<Key extends BrokerKey> = string & { readonly unprefixed: Key };

export class ConfigReader {
  readonly texts: Properties;
  readonly warnings: readonly string[];
  /** Caches parsed values and errors, so that a key always throws the same error object and is reported once. */
  readonly #values = new Map<string, ConfigValue | ConfigError>();

  /** `given` holds the settings that the user set explicitly. Only those cause warnings. */
  constructor(texts: Properties, given: Properties = texts) {
    this.texts = texts;
    this.warnings = warningsOf(given);
  }

  /** Validates every known key that is set, including keys that no code reads. */
  checkAll(checks: Checks): void {
    for (const key of this.texts.keys()) if (brokerDefinition(key) !== undefined) checks.run(() => this.#value(key));
  }

  /** Rejects each key that is probably a misspelled critical one. `protocols` is keyed by lowercase listener names. */
  checkSpelling(checks: Checks, protocols: () => ReadonlyMap<string, string>): void {
    const usesSasl = (): boolean => [...protocols().values()].some((protocol) => protocol.startsWith('SASL_'));
    for (const key of this.texts.keys()) {
      checks.run(() => {
        const meant = isUnknown(key) ? nearMissOf(key, knownKeys()) : withListenerSpelled(key, protocols);
        if (meant === undefined || meant === key || (meant.startsWith('sasl.') && !usesSasl())) return;
        throw new ConfigError(key, `unknown setting ${key}: did you mean ${meant}? Correct or remove it`);
      });
    }
  }

  /** Returns `listener.name.<listener>.<key>` if that is set, and `key` otherwise. */
  keyFor<Key extends BrokerKey>(listener: string, key: Key): ListenerKey<Key> {
    const own = `listener.name.${listener.toLowerCase()}.${key}`;
    return (this.texts.has(own) ? own : key) as ListenerKey<Key>;
  }

  /** Like `keyFor`, but `listener.name.<listener>.<mechanism>.<key>` takes precedence. */
  saslKeyFor<Key extends BrokerKey>(
    { listener, mechanism }: { readonly listener: string; readonly mechanism: string },
    key: Key,
  ): ListenerKey<Key> {
    const own = `listener.name.${listener.toLowerCase()}.${mechanism.toLowerCase()}.${key}`;
    return this.texts.has(own) ? (own as ListenerKey<Key>) : this.keyFor(listener, key);
  }

  isSet(key: BrokerKey | `listener.name.${string}`): boolean {
    return this.texts.has(key);
  }

  /** @throws {ConfigError} if the value is invalid, or if the key is required and not set. */
  get<Key extends BrokerKey>(key: Key | ListenerKey<Key>): BrokerSettings[Key] {
    return this.#value(key) as BrokerSettings[Key];
  }

  #value(key: string): ConfigValue {
    const value = getOrCreate(this.#values, key, () => parsed(key, this.texts.get(key)));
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
    return settingOf(definition, text);
  } catch (error) {
    if (error instanceof ConfigError) return error;
    throw error;
  }
}

/** Supported keys that are not in Kafka's table of broker settings. */
const otherKeys: readonly string[] = [...authorizerKeys, ...imageSecretKeys];

const knownKeys = (): string[] => [...configDefinitions.broker.keys(), ...otherKeys];

function isUnknown(key: string): boolean {
  return brokerDefinition(key) === undefined && !otherKeys.includes(key) && budgetKeyError(key) === undefined;
}

/** Corrects the case, or one letter, of the listener in a critical key. Nodes may have numbered listeners. */
function withListenerSpelled(key: string, protocols: () => ReadonlyMap<string, string>): string | undefined {
  const [, name, next, rest] = /^listener\.name\.([^.]+)\.([^.]+)\.(.+)$/.exec(key) ?? [];
  if (name === undefined || !isCriticalKey(unprefixedKey(key))) return undefined;
  // In an environment variable, the underscore of a name such as SASL_SSL becomes a dot unless it is doubled.
  const isNextInPrefix = unprefixedKey(key) === rest;
  if (isNextInPrefix && protocols().has(`${name}_${next}`)) return `listener.name.${name}_${next}.${rest}`;
  const meant = nearestKey(name.toLowerCase(), protocols().keys(), /\d/.test(name) ? 0 : 1);
  return meant && `listener.name.${meant}.${next}.${rest}`;
}

/** Returns a warning about the unknown keys, if there are any. */
function warningsOf(texts: Properties): string[] {
  const known = knownKeys();
  const unknown = [...texts]
    .filter(([key]) => isUnknown(key))
    .map(([key, value]) => {
      const nearest = nearestKey(key, known);
      return nearest === undefined ? unknownKeyText(key, value) : `${key} (did you mean ${nearest}?)`;
    });
  return unknown.length === 0 ? [] : [`ignoring unknown settings: ${[...new Set(unknown)].join(', ')}`];
}

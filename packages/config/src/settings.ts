/**
 * The typed settings of one node. The key tables in broker/ are their only declaration: to add a setting, add a table
 * entry and read `settings.current['its.key']` where it applies.
 */
import { sameList } from '@tidelog/base';
import type { ConfigDefinition, ConfigValue } from './config-definition.ts';
import type { ConfigTexts, DynamicConfigs } from './config-resource.ts';
import { brokerDefinition, valuesOf, type BrokerKey, type BrokerSettings } from './config-tables.ts';
import { ConfigError, defaultValue, parseConfigValue } from './config-value.ts';
import type { ConfigContext } from './effective-config.ts';
import {
  defaultCountOf,
  stateLimitOf,
  type CountedKind,
  type StateKind,
  type StateLimitSetting,
} from './state-limits.ts';

/** The broker settings that have a default. */
export type OptionalSettings = Omit<BrokerSettings, 'node.id' | 'process.roles' | 'controller.listener.names'>;

/** The defaults of the key tables, for components that also run without a node. */
export const defaultSettings: OptionalSettings = valuesOf('broker', (definition) =>
  definition.default === undefined ? null : defaultValue(definition),
);

export class Settings {
  /** The unparsed settings from server.properties, the environment and the command line. */
  readonly staticConfig: ConfigTexts;
  /** The values that apply without any dynamic configuration. */
  readonly staticValues: BrokerSettings;
  readonly nodeId: number;
  readonly #heapLimitBytes: number;
  readonly #listeners: (() => void)[] = [];
  /** The dynamic configuration in effect, highest precedence first. */
  #dynamic: readonly ConfigTexts[] = [];
  #current: BrokerSettings;

  /**
   * The default state limits are derived from `heapLimitBytes`.
   * @throws {ConfigError} if a static value is invalid or a required key is missing.
   */
  constructor(staticConfig: ConfigTexts, heapLimitBytes: number) {
    this.staticConfig = staticConfig;
    this.#heapLimitBytes = heapLimitBytes;
    this.staticValues = this.overriddenBy([]);
    this.#current = this.staticValues;
    this.nodeId = this.#current['node.id'];
  }

  /**
   * The values in effect. The object is immutable and is replaced when the dynamic configuration changes, so keep the
   * `Settings` and read a dynamic key at each use.
   */
  get current(): BrokerSettings {
    return this.#current;
  }

  /** Applies the dynamic configuration of this node and of all brokers. Does nothing if neither has changed. */
  update(configs: DynamicConfigs): void {
    const dynamic = [configs.broker(this.nodeId), configs.clusterDefault()].filter(({ size }) => size > 0);
    if (sameList(dynamic, this.#dynamic)) return;
    this.#dynamic = dynamic;
    this.#current = this.overriddenBy(dynamic);
    for (const listener of this.#listeners) listener();
  }

  /** Calls `listener` after each replacement of `current`. It is meant for components that cannot read settings. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Returns the static settings with the given dynamic configuration, which is listed highest precedence first. */
  overriddenBy(dynamic: readonly ConfigTexts[]): BrokerSettings {
    return valuesOf('broker', (definition) => this.#resolve(definition, dynamic));
  }

  /** Returns the value of `listener.name.<listener>.<key>`, or null if that is not set. */
  ofListener<Key extends BrokerKey>(listener: string, key: Key): BrokerSettings[Key] | null {
    const definition = brokerDefinition(`listener.name.${listener.toLowerCase()}.${key}`);
    if (definition === undefined) return null;
    return this.#resolve({ ...definition, default: null }, this.#dynamic) as BrokerSettings[Key] | null;
  }

  /** Returns the limit on one kind of state that clients can create. It follows the dynamic configuration. */
  stateLimit(kind: StateKind): StateLimitSetting {
    return stateLimitOf(kind, this, this.#heapLimitBytes);
  }

  /** The limit to apply before the dynamic configuration is known, which may raise a low static value. */
  startupLimit(kind: CountedKind): number {
    return Math.max(this.stateLimit(kind).max(), defaultCountOf(kind, this.#heapLimitBytes));
  }

  /** Returns the inputs for resolving the configuration of a topic or group on this node. */
  contextOf(configs: DynamicConfigs): ConfigContext {
    return { configs, brokerId: this.nodeId, staticConfig: this.staticConfig };
  }

  /**
   * A controller of another version may have accepted a dynamic value that is invalid here, or whose key is read-only.
   * Such a value is skipped.
   */
  #resolve(definition: ConfigDefinition, dynamic: readonly ConfigTexts[]): ConfigValue {
    for (const texts of definition.update === 'read-only' ? [] : dynamic) {
      const text = texts.get(definition.name);
      try {
        if (text !== undefined) return settingOf(definition, text);
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
      }
    }
    return settingOf(definition, this.staticConfig.get(definition.name));
  }
}

/**
 * Parses the value of a broker key, or returns its default. An empty string leaves an optional key unset, because
 * container tools pass an undefined variable that way.
 * @throws {ConfigError} if the value is invalid, or if the key is required and `text` is undefined.
 */
export function settingOf(definition: ConfigDefinition, text: string | undefined): ConfigValue {
  if (text === undefined) return defaultValue(definition);
  const value = parseConfigValue(definition, text);
  return value === '' && definition.default === null ? null : value;
}

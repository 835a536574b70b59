/**
 * Types that define a configuration key: its type, default, valid values, update mode and documentation. The key tables
 * (broker/*.ts, topic-configs.ts and others) build definitions with the functions in config-spec.ts.
 */

export type ConfigType = 'boolean' | 'int' | 'short' | 'long' | 'double' | 'list' | 'string' | 'password' | 'class';

/** A parsed value. A long above 2^53, including Java's Long.MAX_VALUE, is clamped to Number.MAX_SAFE_INTEGER. */
export type ConfigValue = boolean | number | string | readonly string[] | null;

/**
 * How a broker setting can be changed: only by a restart, dynamically per broker, or also as a cluster-wide default.
 */
export type UpdateMode = 'read-only' | 'per-broker' | 'cluster-wide';

/** A broker key that supplies the default of a topic or group key. */
export interface ConfigSynonym {
  readonly name: string;
  /**
   * The multiplier that converts the broker value to this key's unit, for example from hours to milliseconds. Negative
   * values become -1.
   */
  readonly factor: number;
}

export interface ConfigDefinition {
  readonly name: string;
  readonly type: ConfigType;
  /** The default as text. Null if the key is unset by default; undefined if the key is required. */
  readonly default: string | null | undefined;
  readonly validator: ConfigValidator | undefined;
  readonly update: UpdateMode;
  readonly internal: boolean;
  /** True for passwords, whose values are redacted in all output. */
  readonly sensitive: boolean;
  readonly documentation: string;
  /** The broker keys that supply the default, highest precedence first. */
  readonly synonyms: readonly ConfigSynonym[];
}

export type ConfigValidator =
  /** `or` lists additional valid values outside the range. */
  | { readonly kind: 'range'; readonly min?: number; readonly max?: number; readonly or?: readonly number[] }
  /** For a list, every item must be one of `values`. */
  | { readonly kind: 'oneOf'; readonly values: readonly string[]; readonly ignoreCase: boolean }
  | { readonly kind: 'nonEmpty' }
  /** Either `*` or a list of partition:broker pairs. */
  | { readonly kind: 'throttledReplicas' }
  /** Each item is a number of bytes or a percentage of the disk, such as 5%. */
  | { readonly kind: 'diskSpace' }
  /** Each item is a kind of state and a number of bytes, such as acls:1048576. */
  | { readonly kind: 'stateBudgets' }
  /** latest, earliest or by_duration:<ISO 8601 duration> */
  | { readonly kind: 'offsetReset' };

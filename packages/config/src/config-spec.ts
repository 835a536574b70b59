/**
 * Builder functions for the configuration tables. For example, `long(60_000, { min: 0, doc: '...' })` specifies a key
 * whose parsed value is a number. By default a key is read-only and public, and accepts any value.
 */
import type {
  ConfigDefinition,
  ConfigSynonym,
  ConfigType,
  ConfigValidator,
  ConfigValue,
  UpdateMode,
} from './config-definition.ts';
import { formatValue } from './config-format.ts';

/** A key definition without its name, which comes from the table. `T` is the type of the parsed value. */
export interface ConfigSpec<T extends ConfigValue = ConfigValue> extends Omit<ConfigDefinition, 'name'> {
  /** Never set at runtime; exists only to carry the type `T`. */
  readonly parsed?: T;
}

interface SpecOptions<Choice extends string = string> {
  readonly doc: string;
  readonly min?: number;
  readonly max?: number;
  readonly or?: readonly number[];
  readonly oneOf?: readonly Choice[];
  readonly ignoreCase?: boolean;
  readonly nonEmpty?: boolean;
  readonly validator?: ConfigValidator;
  readonly update?: UpdateMode;
  readonly internal?: boolean;
  readonly synonyms?: readonly ConfigSynonym[];
}

/** Stands for Java's Long.MAX_VALUE, which means "no limit". */
export const longMax = Number.MAX_SAFE_INTEGER;
export const intMax = 2_147_483_647;
/** The maximum length of a Java array. */
export const arrayMax = 2_147_483_639;
export const doubleMax = Number.MAX_VALUE;

/** Pass this as the default to mark a key as required. */
export const required = undefined;

type Chosen<T, Choice> = T extends string ? Choice : T extends readonly string[] ? readonly Choice[] : T;
type Parsed<T, D> = null extends D ? T | null : T;

function builder<T extends ConfigValue>(type: ConfigType) {
  return <const D extends T | null | undefined, const Choice extends string = string>(
    value: D,
    options: SpecOptions<Choice>,
  ): ConfigSpec<Parsed<Chosen<T, Choice>, D>> => ({
    type,
    default: value === undefined ? undefined : formatValue(type, value),
    validator: validatorOf(options),
    update: options.update ?? 'read-only',
    internal: options.internal ?? false,
    sensitive: type === 'password',
    documentation: options.doc,
    synonyms: options.synonyms ?? [],
  });
}

export const boolean = builder<boolean>('boolean');
export const int = builder<number>('int');
export const short = builder<number>('short');
export const long = builder<number>('long');
export const double = builder<number>('double');
export const list = builder<readonly string[]>('list');
export const string = builder<string>('string');
export const password = builder<string>('password');
export const className = builder<string>('class');

export function synonym(name: string, factor = 1): ConfigSynonym {
  return { name, factor };
}

function validatorOf({ min, max, or, ...options }: SpecOptions): ConfigValidator | undefined {
  if (options.validator !== undefined) return options.validator;
  if (options.oneOf !== undefined) {
    return { kind: 'oneOf', values: options.oneOf, ignoreCase: options.ignoreCase ?? false };
  }
  if (options.nonEmpty === true) return { kind: 'nonEmpty' };
  if (min === undefined && max === undefined) return undefined;
  return {
    kind: 'range',
    ...(min === undefined ? {} : { min }),
    ...(max === undefined ? {} : { max }),
    ...(or === undefined ? {} : { or }),
  };
}

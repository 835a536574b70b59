/** Parses `topic.policy.allowed.configs`, which restricts topic settings to ranges or sets of values. */
import type { ConfigDefinition } from './config-definition.ts';
import { configDefinitions } from './config-tables.ts';
import { ConfigError, parseConfigValue } from './config-value.ts';

export const allowedConfigsKey = 'topic.policy.allowed.configs';

export interface TopicConfigRule {
  /** The name of the topic setting. */
  readonly name: string;
  /** The allowed values as the operator wrote them. */
  readonly allowed: string;
  /** The lowest allowed value of a numeric setting. */
  readonly min: number;
  /** Returns true if the rule allows this valid value of the setting. */
  allows(text: string): boolean;
}

type AllowedValues = Pick<TopicConfigRule, 'min' | 'allows'>;

/** The settings for which a negative value means unlimited, and so exceeds every maximum. */
const unlimitedIfNegative: ReadonlySet<string> = new Set(['retention.ms', 'retention.bytes']);
const numericTypes: ReadonlySet<string> = new Set(['short', 'int', 'long', 'double']);

/**
 * Parses entries of the form `key=min..max`, where either bound may be omitted, or `key=value|value`.
 * @throws {ConfigError} if an entry is malformed or names an unknown topic setting.
 */
export function parseTopicConfigRules(entries: readonly string[]): TopicConfigRule[] {
  return entries.map((entry) => {
    try {
      return parseRule(entry);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      throw new ConfigError(allowedConfigsKey, `invalid entry "${entry}" in ${allowedConfigsKey}: ${error.message}`);
    }
  });
}

function parseRule(entry: string): TopicConfigRule {
  const [name = '', allowed = '', ...rest] = entry.split('=').map((part) => part.trim());
  if (allowed === '' || rest.length > 0) throw new ConfigError(name, 'expected key=min..max or key=value|value');
  const definition = configDefinitions.topic.get(name);
  if (definition === undefined) throw new ConfigError(name, `${name} is not a topic setting`);
  return { name, allowed, ...(allowed.includes('..') ? inRange(definition, allowed) : oneOf(definition, allowed)) };
}

function inRange({ name, type }: ConfigDefinition, range: string): AllowedValues {
  if (!numericTypes.has(type)) throw new ConfigError(name, `${name} is not a number, so list its values as a|b`);
  const [low = '', high = '', ...rest] = range.split('..').map((bound) => bound.trim());
  const min = low === '' ? -Infinity : Number(low);
  const max = high === '' ? Infinity : Number(high);
  if (!(min <= max) || rest.length > 0) throw new ConfigError(name, 'expected two numbers, the smaller one first');
  const allows = (text: string): boolean => {
    const value = Number(text) < 0 && unlimitedIfNegative.has(name) ? Infinity : Number(text);
    return value >= min && value <= max;
  };
  return { min, allows };
}

/** For a list setting such as `cleanup.policy`, every element must be allowed, and the list must not be empty. */
function oneOf(definition: ConfigDefinition, choices: string): AllowedValues {
  const elementsOf = (text: string): unknown[] => [parseConfigValue(definition, text)].flat();
  const allowed = new Set(choices.split('|').flatMap(elementsOf));
  const allows = (text: string): boolean => {
    const elements = elementsOf(text);
    return elements.length > 0 && elements.every((element) => allowed.has(element));
  };
  return { min: Math.min(...Array.from(allowed, Number)), allows };
}

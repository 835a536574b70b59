/**
 * Prevents a node from starting with a protective setting (a policy or a limit) that Tidelog does not enforce. Ignoring
 * such a setting would give a false sense of security.
 */
import { ConfigError } from '../config-value.ts';
import { ignoredKey } from '../ignored-keys.ts';
import { budgetKeyError } from '../state-limits.ts';
import type { ConfigReader } from './config-reader.ts';

/** Throws a ConfigError if `key` is a protective setting that is set but not enforced. */
export function rejectUnenforcedSetting(reader: ConfigReader, key: string): void {
  const budgetError = budgetKeyError(key);
  if (budgetError !== undefined) throw new ConfigError(key, budgetError);
  const ignored = ignoredKey(key);
  if (ignored?.protects !== true || reader.texts.get(key)?.trim() === '') return;
  throw new ConfigError(key, `${key} cannot be set: ${ignored.why}`);
}

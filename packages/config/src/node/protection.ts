/**
 * Settings by which somebody means to protect something, where this version does not enforce them: the node must not
 * start as if it did.
 */
import { ConfigError } from '../config-value.ts';
import { unreadKey } from '../unread-keys.ts';
import type { ConfigReader } from './config-reader.ts';

/** Throws for a key that protects something, is set, and is read by nothing. */
export function rejectUnprotected(reader: ConfigReader, key: string): void {
  const unread = unreadKey(key);
  if (unread?.protects !== true || reader.texts.get(key)?.trim() === '') return;
  throw new ConfigError(key, `${key} is set, but ${unread.why}`);
}

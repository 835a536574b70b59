/** Prevents a node from storing its data in a directory that the operator did not choose. */
import { existsSync } from 'node:fs';
import { brokerDefinition, ConfigError, SettingsError, splitList, type Properties } from '@tidelog/config';

/** Throws a SettingsError if no log directory is set, because Kafka's default is a temporary directory. */
export function requireLogDirectory(texts: Properties): void {
  if (texts.has('log.dirs') || texts.has('log.dir')) return;
  const former = brokerDefinition('log.dir')?.default;
  const message =
    'log.dirs must be set to a directory for the data, for example with --override log.dirs=/var/lib/tidelog. ' +
    `The former default was ${former}: if this node has run before, move that directory to the new location first`;
  throw new SettingsError([new ConfigError('log.dirs', message)]);
}

const quoteOrComment = /^["'`‘“„]|["'`’”]$|\s(#|!|;|\/\/)/;

/** Throws a SettingsError if quotes or a trailing comment would become part of the name of a new directory. */
export function rejectMisreadDirectories(texts: Properties): void {
  for (const key of [texts.has('log.dirs') ? 'log.dirs' : 'log.dir', 'metadata.log.dir']) {
    const path = splitList(texts.get(key) ?? '').find((one) => quoteOrComment.test(one) && !existsSync(one));
    if (path === undefined) continue;
    const message =
      `${key} would create the directory ${path}, because quotes and comments after a value are part of it. ` +
      'Remove them, or create that directory if the name is intended';
    throw new SettingsError([new ConfigError(key, message)]);
  }
}

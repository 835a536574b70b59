/** Provides the token of the console and admin API, from `admin.token` or `admin.token.file`. */
import { dirname } from 'node:path';
import { ConfigError, SettingsError } from '@tidelog/config';
import { DiskError, type Logger, type World } from '@tidelog/base';
import { decodeText, maxTextFileBytes } from '@tidelog/base/text-file';
import type { NodeConfig } from '../config/node-config.ts';

const fileKey = 'admin.token.file';

/**
 * Returns the token, or undefined if none is configured or the node has no console. If the token file does not exist,
 * generates a token, stores it and logs the path. Throws a SettingsError if the file is unusable.
 */
export function loadAdminToken({ disk, random }: World, logger: Logger, config: NodeConfig): string | undefined {
  const { settings, adminListener } = config;
  if (adminListener === undefined || !config.isBroker) return undefined;
  const configured = settings.current['admin.token'];
  const path = settings.current[fileKey];
  if (configured !== null || path === null) return configured ?? undefined;
  const invalid = (why: string): Error => new SettingsError([new ConfigError(fileKey, `${fileKey}: ${why}`)]);
  try {
    if (disk.stat(path) !== undefined) {
      const stored = decodeText(disk.readFile(path, maxTextFileBytes), path).trim();
      if (stored === '') throw invalid(`${path} is empty. Delete the file to generate a token`);
      return stored;
    }
    const token = random.bytes(32).toString('base64url');
    disk.makeDirectory(dirname(path));
    disk.replaceFile(path, Buffer.from(`${token}\n`), { isPrivate: true });
    logger.info({ path }, `generated an admin token. To sign in to the console, enter the contents of ${path}`);
    return token;
  } catch (error) {
    throw error instanceof DiskError ? invalid(`cannot read or create the file: ${error.message}`) : error;
  }
}

/** Provides the token of the console and admin API, from `admin.token` or `admin.token.file`. */
import { dirname } from 'node:path';
import { ConfigError, SettingsError } from '@tidelog/config';
import { DiskError, type Logger, type World } from '@tidelog/base';
import { decodeText, maxTextFileBytes } from '@tidelog/base/text-file';
import type { NodeConfig } from '../config/node-config.ts';

const fileKey = 'admin.token.file';

/**
 * Returns the token, or undefined if none is configured or the node has no console. If the token file does not exist,
 * generates a token, stores it and logs a sign-in link. Throws a SettingsError if the file is unusable.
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
    const { host, port, isSecure } = adminListener;
    const urlHost = host.includes(':') ? `[${host}]` : host;
    const name = ['', '0.0.0.0', '::'].includes(host) ? 'localhost' : urlHost;
    // Put the token in the URL fragment, which browsers do not send, so that it does not reach a proxy's access log.
    const link = `${isSecure ? 'https' : 'http'}://${name}:${port}/#token=${token}`;
    logger.info({ path }, `generated an admin token. Sign in to the console at ${link} (logged only once)`);
    return token;
  } catch (error) {
    throw error instanceof DiskError ? invalid(`cannot read or create the file: ${error.message}`) : error;
  }
}

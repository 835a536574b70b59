import { ConfigError, type ConfigReader } from '@tidelog/config';
import type { SchemaRegistryOptions } from '@tidelog/console';

const urlKey = 'admin.schema.registry.url';
const userKey = 'admin.schema.registry.basic.auth.user.info';
const tokenKey = 'admin.schema.registry.bearer.auth.token';

/**
 * Returns the settings of the console's schema registry, or undefined if none is configured.
 * @throws {ConfigError} if a setting is invalid. The message omits the value, which may contain a password.
 */
export function schemaRegistryOf(reader: ConfigReader): SchemaRegistryOptions | undefined {
  const url = reader.get(urlKey);
  if (url === null) return undefined;
  if (!/^https?:\/\/[^\s,@?#]+$/.test(url) || !URL.canParse(url)) {
    const expected = 'one http:// or https:// URL without credentials, such as http://registry:8081';
    throw new ConfigError(urlKey, `invalid ${urlKey}: expected ${expected}. Put credentials in ${userKey}`);
  }
  const [user, token] = [reader.get(userKey), reader.get(tokenKey)];
  if (user) return { url, authorization: `Basic ${Buffer.from(user).toString('base64')}` };
  if (token && !/^[!-~]+$/.test(token)) {
    throw new ConfigError(tokenKey, `invalid ${tokenKey}: expected printable ASCII characters without spaces`);
  }
  return { url, authorization: token ? `Bearer ${token}` : undefined };
}

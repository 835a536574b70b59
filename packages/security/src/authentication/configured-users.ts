/**
 * The users that settings name, where Kafka has them (JAAS, by listener and mechanism) and in `sasl.users.file`, with
 * `name=password` a line: a simple way that serves PLAIN and SCRAM alike. Among them is the one as whom this node logs
 * in at others.
 */
import { ConfigError, type ConfigReader } from '@tidelog/config';
import type { Disk } from '@tidelog/core';
import { parse } from 'dot-properties';
import type { ClientCredentials } from '../sasl/client-credentials.ts';
import { parseJaasFile, parseJaasLogin, type JaasLogin } from '../sasl/core/jaas.ts';
import type { SaslMechanism } from './sasl-settings.ts';

export interface Credentials {
  readonly username: string;
  readonly password: string;
}

const modules: Readonly<Record<SaslMechanism, string>> = {
  PLAIN: 'PlainLoginModule',
  'SCRAM-SHA-256': 'ScramLoginModule',
  'SCRAM-SHA-512': 'ScramLoginModule',
  OAUTHBEARER: 'OAuthBearerLoginModule',
};
/** Before the name of a user in PLAIN's options. */
const userPrefix = 'user_';
const jaasConfig = 'sasl.jaas.config';

export class ConfiguredUsers {
  readonly #reader: ConfigReader;
  readonly #users: ReadonlyMap<string, string>;
  readonly #entries: ReadonlyMap<string, readonly JaasLogin[]>;

  /** Throws a ConfigError when a file cannot be read. */
  constructor(reader: ConfigReader, disk: Pick<Disk, 'readFile'>) {
    this.#reader = reader;
    const read = <T>(key: string, parseText: (text: string) => T): T | undefined => {
      const path = reader.optionalString(key);
      if (path === undefined) return undefined;
      return explained(key, `${path} cannot be read`, () => parseText(disk.readFile(path).toString()));
    };
    this.#users = new Map(Object.entries(read('sasl.users.file', parse) ?? {}) as [string, string][]);
    this.#entries = read('sasl.jaas.file', parseJaasFile) ?? new Map();
  }

  /** What JAAS has for a mechanism at a listener; undefined when nothing is set. */
  jaasOf(listener: string, mechanism: SaslMechanism): JaasLogin | undefined {
    const module = modules[mechanism];
    const own = jaasKey(listener, mechanism);
    const entry = this.#entries.get(`${listener.toLowerCase()}.KafkaServer`) ?? this.#entries.get('KafkaServer');
    const ofFile = entry?.find((login) => login.module === module);
    if (ofFile !== undefined && !this.#reader.isSet(own)) return ofFile;
    // Kafka takes only the longer name; who has one listener, or one mechanism, means this all the same.
    const key = this.#reader.saslKeyFor({ listener, mechanism }, jaasConfig);
    const text = this.#reader.texts.get(key);
    if (text === undefined) return undefined;
    const login = explained(key, 'it cannot be read as JAAS', () => parseJaasLogin(text));
    if (login.module === module) return login;
    if (key !== own) return undefined;
    throw new ConfigError(key, `${key} has ${login.module}, but ${mechanism} is done by ${module}`);
  }

  /** Everybody whose password is known for a mechanism at a listener. */
  passwords(listener: string, mechanism: SaslMechanism): ReadonlyMap<string, string> {
    const login = this.jaasOf(listener, mechanism);
    const passwords = new Map(this.#users);
    for (const [name, value] of login?.options ?? []) {
      if (mechanism === 'PLAIN' && name.startsWith(userPrefix)) passwords.set(name.slice(userPrefix.length), value);
    }
    return passwords;
  }

  /** By what this node gets tokens for others that have that listener. Throws a ConfigError when nothing says so. */
  ownTokens(listener: string): ClientCredentials {
    const reader = this.#reader;
    const options = this.jaasOf(listener, 'OAUTHBEARER')?.options;
    const of = (key: string): string | undefined =>
      reader.optionalString(reader.saslKeyFor({ listener, mechanism: 'OAUTHBEARER' }, key));
    const url = of('sasl.oauthbearer.token.endpoint.url');
    const clientId = of('sasl.oauthbearer.client.credentials.client.id') ?? options?.get('clientId');
    const clientSecret = of('sasl.oauthbearer.client.credentials.client.secret') ?? options?.get('clientSecret');
    const scope = of('sasl.oauthbearer.scope') ?? options?.get('scope');
    if (url !== undefined && clientId !== undefined && clientSecret !== undefined) {
      return { url, clientId, clientSecret, scope };
    }
    const key = 'sasl.oauthbearer.token.endpoint.url';
    throw new ConfigError(
      key,
      `${key} must be set, with sasl.oauthbearer.client.credentials.client.id and ...client.secret: this node needs ` +
        `tokens to log in at others by ${listener}`,
    );
  }

  /** As whom this node logs in where others have that listener. Throws a ConfigError when nothing says so. */
  ownLogin(listener: string, mechanism: SaslMechanism): Credentials {
    const options = this.jaasOf(listener, mechanism)?.options;
    const username = options?.get('username') ?? this.#reader.optionalString('sasl.node.user');
    const password = options?.get('password') ?? this.#users.get(username ?? '');
    if (username !== undefined && password !== undefined) return { username, password };
    const key = jaasKey(listener, mechanism);
    throw new ConfigError(
      key,
      `${key} must have a username and a password, by which this node logs in at others. Or name a user of ` +
        'sasl.users.file in sasl.node.user',
    );
  }
}

export function jaasKey(listener: string, mechanism: SaslMechanism): string {
  return `listener.name.${listener.toLowerCase()}.${mechanism.toLowerCase()}.${jaasConfig}`;
}

function explained<T>(key: string, what: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new ConfigError(key, `${key}: ${what}: ${error instanceof Error ? error.message : String(error)}`);
  }
}

/**
 * SASL users that are defined in the static configuration, including the user that this node authenticates as when it
 * connects to other nodes.
 *
 * They come from JAAS settings per listener and mechanism, as in Kafka, or from `sasl.users.file`. That file has one
 * `name=password` entry per line and serves both PLAIN and SCRAM. `sasl.users` holds such entries inline.
 */
import { ConfigError, decodeProperties, hasPlaceholder, parseUsers, type ConfigReader } from '@tidelog/config';
import { errorMessage, type Disk } from '@tidelog/base';
import { decodeText, maxTextFileBytes } from '@tidelog/base/text-file';
import { parseJaasFile, parseJaasConfig, withoutJaasComments, type JaasLoginModule } from '../sasl/core/jaas.ts';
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
/** Prefix of the PlainLoginModule options that define users, as in `user_alice="secret"`. */
const userPrefix = 'user_';
const jaasConfig = 'sasl.jaas.config';

export class ConfiguredUsers {
  readonly #reader: ConfigReader;
  #users: ReadonlyMap<string, string>;
  readonly #entries: ReadonlyMap<string, readonly JaasLoginModule[]>;

  /** Throws a ConfigError if `sasl.users.file` or `sasl.jaas.file` cannot be read or parsed. */
  constructor(reader: ConfigReader, disk: Pick<Disk, 'readFile'>) {
    this.#reader = reader;
    const read = <T>(
      key: 'sasl.users.file' | 'sasl.jaas.file',
      parse: (bytes: Buffer, path: string) => T,
    ): T | undefined => {
      const path = reader.get(key);
      if (path === null) return undefined;
      return withConfigError(key, `cannot read ${path}`, () => parse(disk.readFile(path, maxTextFileBytes), path));
    };
    this.#users = read('sasl.users.file', parseUsersFile) ?? new Map();
    this.#entries =
      read('sasl.jaas.file', (bytes, path) => {
        return parseJaasFile(decodeText(bytes, path, { withoutComments: withoutJaasComments }));
      }) ?? new Map();
    for (const { options } of [...this.#entries.values()].flat()) checkJaasPasswords('sasl.jaas.file', options);
  }

  /**
   * Replaces the users of `sasl.users.file`, and returns whether any has changed. The users in `kept` stay as they are.
   */
  replaceFileUsers(users: ReadonlyMap<string, string>, kept: ReadonlySet<string>): boolean {
    const before = this.#users;
    this.#users = new Map([...users, ...[...before].filter(([user]) => kept.has(user))]);
    return before.size !== this.#users.size || [...before].some(([user, one]) => this.#users.get(user) !== one);
  }

  /** Returns the JAAS login module entry for a listener and mechanism, or undefined if none is configured. */
  jaasOf(listener: string, mechanism: SaslMechanism): JaasLoginModule | undefined {
    const module = modules[mechanism];
    const own = jaasKey(listener, mechanism);
    const entry = this.#entries.get(`${listener.toLowerCase()}.KafkaServer`) ?? this.#entries.get('KafkaServer');
    const fromFile = entry?.find((login) => login.module === module);
    if (fromFile !== undefined && !this.#reader.isSet(own)) return fromFile;
    // Kafka accepts only the key that is prefixed with both the listener and the mechanism. Keys without those prefixes
    // are accepted here too, because they are unambiguous on a node with one listener or one mechanism.
    const key = this.#reader.saslKeyFor({ listener, mechanism }, jaasConfig);
    const text = this.#reader.texts.get(key);
    if (text === undefined) return undefined;
    const login = withConfigError(key, 'invalid JAAS configuration', () => parseJaasConfig(text));
    checkJaasPasswords(key, login.options);
    if (login.module === module) return login;
    if (key !== own) return undefined;
    throw new ConfigError(key, `${key} specifies ${login.module}, but mechanism ${mechanism} requires ${module}`);
  }

  /** Returns the configured passwords for a listener and mechanism, by user name. */
  passwords(listener: string, mechanism: SaslMechanism): ReadonlyMap<string, string> {
    const login = this.jaasOf(listener, mechanism);
    const passwords = this.#usersOf(listener);
    for (const [name, value] of login?.options ?? []) {
      if (mechanism === 'PLAIN' && name.startsWith(userPrefix)) passwords.set(name.slice(userPrefix.length), value);
    }
    return passwords;
  }

  /**
   * Returns the user name and password with which this node authenticates to the given listener on other nodes. Throws
   * a ConfigError if they are not configured.
   */
  nodeCredentials(listener: string, mechanism: SaslMechanism): Credentials {
    const options = this.jaasOf(listener, mechanism)?.options;
    const username =
      options?.get('username') ?? this.#reader.get(this.#reader.keyFor(listener, 'sasl.node.user')) ?? undefined;
    const password = options?.get('password') ?? this.#usersOf(listener).get(username ?? '');
    if (username !== undefined && password !== undefined) return { username, password };
    const key = jaasKey(listener, mechanism);
    throw new ConfigError(
      key,
      `${key} must have a username and a password so that this node can authenticate to other nodes. ` +
        'Alternatively, set sasl.node.user to a user from sasl.users.file',
    );
  }

  #usersOf(listener: string): Map<string, string> {
    const key = this.#reader.keyFor(listener, 'sasl.users');
    const text = this.#reader.get(key) ?? '';
    const inline = withConfigError(key, 'invalid entry', () => parseUsers(text, 'its value'));
    return new Map([...this.#users, ...passwordsOf(key, inline)]);
  }
}

/** Returns the passwords of a users file, by user name. Throws if the file is invalid. */
export function parseUsersFile(bytes: Buffer, path: string): Map<string, string> {
  return passwordsOf('sasl.users.file', parseUsers(decodeProperties(bytes, path), path));
}

function passwordsOf(key: string, users: ReturnType<typeof parseUsers>): Map<string, string> {
  // The message does not name the user, because a malformed line may be a password.
  for (const { value, place } of users) checkPassword(key, () => `the password in ${place()}`, value);
  return new Map(users.map(({ key: user, value }) => [user, value]));
}

function jaasKey(listener: string, mechanism: SaslMechanism): `listener.name.${string}` {
  return `listener.name.${listener.toLowerCase()}.${mechanism.toLowerCase()}.${jaasConfig}`;
}

/**
 * Rejects passwords that anyone could guess, such as an unresolved config provider placeholder. A placeholder stays
 * unresolved if its provider is unknown, or if it is in a JAAS or users file, where providers do not apply.
 */
function checkPassword(key: string, name: () => string, password: string): void {
  if (password === '') throw new ConfigError(key, `${key}: ${name()} is empty. Set a password or remove the entry`);
  if (!hasPlaceholder(password)) return;
  const rule = 'The env, file and directory providers apply only to the node configuration';
  const fix = 'write the password itself, or use one of them in sasl.jaas.config';
  throw new ConfigError(key, `${key}: ${name()} contains an unresolved config provider placeholder. ${rule}: ${fix}`);
}

function checkJaasPasswords(key: string, options: JaasLoginModule['options']): void {
  for (const [name, value] of options) {
    if (name === 'password' || name.startsWith(userPrefix)) checkPassword(key, () => `option ${name}`, value);
  }
}

function withConfigError<T>(key: string, problem: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof ConfigError) throw error;
    throw new ConfigError(key, `${key}: ${problem}: ${errorMessage(error)}`);
  }
}

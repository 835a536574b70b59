/**
 * SASL setup of a node: the server mechanisms of its listeners, and the client mechanisms for its connections to other
 * nodes.
 *
 * SCRAM credentials are normally stored in the metadata log. Users from the static configuration can authenticate
 * before the metadata is loaded. The nodes rely on this, because they must authenticate to each other to form the
 * quorum.
 *
 * A session ends when its credentials are revoked. The user that this node authenticates as is exempt, and keeps its
 * entry of the users file until the node restarts, because the nodes could not reconnect to each other otherwise.
 */
import { mapConcurrently, must, type PeriodicTask } from '@tidelog/base';
import { emptyMetadataImage, type MetadataImage } from '@tidelog/metadata';
import type {
  ClientMechanism,
  CredentialStatus,
  ListenerSasl,
  ServerExchange,
  ServerMechanism,
  ServerStep,
} from '@tidelog/net';
import { bearerClient, plainClient, scramClient } from '../sasl/client-mechanisms.ts';
import { jaasWarnings } from '../sasl/core/jaas.ts';
import {
  scramNumbers,
  storedIterations,
  type ScramCredential,
  type ScramMechanism,
} from '../sasl/core/scram-messages.ts';
import { scramCredential } from '../sasl/scram-hashes.ts';
import { bearerMechanism, plainMechanism, scramMechanism, type ScramTokens } from '../sasl/server-mechanisms.ts';
import { ConfiguredUsers } from './configured-users.ts';
import type { FirstImage } from './first-image.ts';
import { NodeOAuth, type NodeSaslOptions } from './node-oauth.ts';
import { createPrivateMechanisms, type PrivateMechanisms } from './private-listener.ts';
import { tokenSecretOf, type SaslMechanism } from './sasl-settings.ts';
import { UserAuthenticator, type UserSource } from './user-authenticator.ts';
import { watchUsersFile } from './users-file-watch.ts';

interface StaticUser {
  readonly password: string;
  /** Undefined for PLAIN. */
  readonly scram: ScramCredential | undefined;
}

/** Deriving a credential takes a few milliseconds of the thread pool, which disk I/O needs too. */
const maxConcurrentDerivations = 4;

export class NodeSasl {
  readonly oauth: NodeOAuth;
  readonly #options: NodeSaslOptions;
  readonly #users: ConfiguredUsers;
  /** The statically configured users, keyed by `<listener> <mechanism>` and then by user name. */
  readonly #static = new Map<string, ReadonlyMap<string, StaticUser>>();
  /** The users that this node authenticates as. */
  readonly #nodeUsers = new Set<string>();
  readonly #subscribers: (() => void)[] = [];
  #onUsersReloaded: (() => void) | undefined;
  #watch: PeriodicTask | undefined;
  /** The latest metadata image, which supplies the dynamically created SCRAM users and the delegation tokens. */
  #image: MetadataImage = emptyMetadataImage;
  /**
   * A random secret from which the fake salts of unknown users are derived. It is not derived from a password, because
   * that would allow offline guessing of the password.
   */
  #secret: Buffer = Buffer.alloc(0);
  #private: PrivateMechanisms | undefined;

  private constructor(options: NodeSaslOptions) {
    this.#options = options;
    this.#users = new ConfiguredUsers(options.reader, options.world.disk);
    this.oauth = new NodeOAuth(options, this.#users);
  }

  /** Loads the configured users. Rejects with a ConfigError if credentials are missing or unreadable. */
  static async open(options: NodeSaslOptions): Promise<NodeSasl> {
    const sasl = new NodeSasl(options);
    await sasl.#checkJaasOptions();
    await sasl.#prepare();
    return sasl;
  }

  onMetadata(image: MetadataImage): void {
    const hasChanged = image.scram !== this.#image.scram || image.delegationTokens !== this.#image.delegationTokens;
    this.#image = image;
    if (hasChanged) this.#notify();
  }

  /** Reloads `sasl.users.file` until `close` is called. */
  watchUsersFile(): void {
    const path = this.#options.reader.get('sasl.users.file');
    if (path === null) return;
    this.#watch = watchUsersFile(this.#options, path, async (users) => {
      if (!this.#users.replaceFileUsers(users, this.#nodeUsers)) return;
      await this.#loadStaticUsers();
      this.#notify();
      this.#onUsersReloaded?.();
      this.#options.logger.info({ path, users: users.size }, 'reloaded sasl.users.file');
    });
  }

  /** Sets the function that is called after `sasl.users.file` has changed. */
  onUsersReloaded(listener: () => void): void {
    this.#onUsersReloaded = listener;
  }

  /** Returns the users that this node authenticates as, and whether its configuration defines them. */
  nodeUsers(): { name: string; isConfigured: boolean }[] {
    const configured = this.configuredUsers();
    return Array.from(this.#nodeUsers, (name) => ({ name, isConfigured: configured.has(name) }));
  }

  /** Returns the users of `sasl.users.file`, `sasl.users` and the JAAS configuration. */
  configuredUsers(): Set<string> {
    return new Set(this.#static.values().flatMap((users) => users.keys()));
  }

  close(): void {
    this.#watch?.stop();
  }

  #notify(): void {
    for (const onChange of this.#subscribers) onChange();
  }

  /**
   * Returns the SASL options for one of this node's listeners, or undefined if it does not use SASL. If `firstImage` is
   * given, SCRAM exchanges wait for the first metadata image so that a valid user is not rejected as unknown.
   */
  inbound(listener: string, firstImage?: FirstImage): ListenerSasl | undefined {
    const { reader, settings } = this.#options;
    const mechanisms =
      listener === settings.privateListener
        ? [must(this.#private).server]
        : settings.inbound.get(listener)?.map((mechanism) => this.#mechanism(listener, mechanism, firstImage));
    if (mechanisms === undefined) return undefined;
    return {
      mechanisms,
      maxReauthMs: (mechanism) => reader.get(reader.saslKeyFor({ listener, mechanism }, 'connections.max.reauth.ms')),
      maxReceiveBytes: reader.get(reader.keyFor(listener, 'sasl.server.max.receive.size')),
      failedDelayMs: reader.get('connection.failed.authentication.delay.ms'),
      changes: {
        graceMs: reader.get('sasl.password.change.grace.ms'),
        subscribe: (onChange) => void this.#subscribers.push(onChange),
      },
    };
  }

  /** Returns the client mechanism for connections to this listener on other nodes, or undefined without SASL. */
  outbound(listener: string): ClientMechanism | undefined {
    if (listener === this.#options.settings.privateListener) return must(this.#private).client;
    const mechanism = this.#options.settings.outbound.get(listener);
    if (mechanism === undefined) return undefined;
    if (mechanism === 'OAUTHBEARER') return bearerClient(this.oauth.tokenSource(listener));
    const credentials = this.#users.nodeCredentials(listener, mechanism);
    if (mechanism === 'PLAIN') return plainClient(credentials);
    return scramClient(mechanism, credentials, this.#options.world.random);
  }

  /** Returns an authenticator for the users of all mechanisms that are enabled on these listeners. */
  usersOf(listeners: readonly string[]): UserAuthenticator {
    const { settings, world } = this.#options;
    const sources = listeners.flatMap((listener) => {
      return (settings.inbound.get(listener) ?? []).map((mechanism) => this.#source(listener, mechanism));
    });
    return new UserAuthenticator(sources, world.clock);
  }

  #source(listener: string, mechanism: SaslMechanism): UserSource {
    const key = `${listener} ${mechanism}`;
    const staticUser = (user: string): StaticUser | undefined => this.#static.get(key)?.get(user);
    if (mechanism === 'PLAIN') return { kind: 'plain', passwords: { get: (user) => staticUser(user)?.password } };
    if (mechanism === 'OAUTHBEARER') return { kind: 'bearer', check: this.oauth.validator(listener) };
    const number = scramNumbers[mechanism];
    const credentialOf = (user: string): ScramCredential | undefined =>
      this.#image.scram.get(number, user) ?? staticUser(user)?.scram;
    return { kind: 'scram', mechanism, credentialOf };
  }

  #mechanism(listener: string, name: SaslMechanism, firstImage?: FirstImage): ServerMechanism {
    const source = this.#source(listener, name);
    if (source.kind === 'plain') {
      const passwordOf = (user: string): string | undefined => source.passwords.get(user);
      return this.#revocable(plainMechanism(passwordOf), passwordOf);
    }
    if (source.kind === 'bearer') return bearerMechanism(source.check);
    const { mechanism, credentialOf } = source;
    const users = { credentialOf, secret: this.#secret };
    const { random } = this.#options.world;
    const scram = scramMechanism(mechanism, { users, tokens: this.#tokens(mechanism), random });
    const revocable = this.#revocable(scram, (user) => credentialOf(user)?.storedKey.toString('base64'));
    return firstImage === undefined ? revocable : afterFirstImage(revocable, firstImage);
  }

  /** Adds the status of the password to a successful exchange. `secretOf` returns a value that changes with it. */
  #revocable(mechanism: ServerMechanism, secretOf: (user: string) => string | undefined): ServerMechanism {
    const withStatus = (step: ServerStep): ServerStep => {
      if (step.kind !== 'authenticated') return step;
      const user = step.principal.slice('User:'.length);
      if (this.#nodeUsers.has(user)) return step;
      const used = secretOf(user);
      const status = (): CredentialStatus => {
        const current = secretOf(user);
        if (current === undefined) return 'deleted';
        return current === used ? 'valid' : 'replaced';
      };
      return { ...step, status };
    };
    const wrap = (exchange: ServerExchange): ServerExchange => ({
      respond: (message) => {
        const step = exchange.respond(message);
        // Only an exchange with a delegation token is asynchronous, and the token has its own status.
        return step instanceof Promise ? step : withStatus(step);
      },
    });
    return { name: mechanism.name, begin: () => wrap(mechanism.begin()) };
  }

  /** Returns the delegation token lookup for SCRAM, or undefined if delegation tokens are disabled. */
  #tokens(mechanism: ScramMechanism): ScramTokens | undefined {
    const { reader, world } = this.#options;
    const secret = tokenSecretOf(reader.get('delegation.token.secret.key'));
    if (secret === undefined) return undefined;
    return async (tokenId) => {
      const token = this.#image.delegationTokens.get(tokenId);
      if (token === undefined || token.expirationTimestamp <= world.clock.wall()) return undefined;
      const credential = await secret.credentialOf(token, mechanism);
      const status = (): CredentialStatus => (this.#image.delegationTokens.get(tokenId) ? 'valid' : 'deleted');
      return { credential, owner: token.owner, expiresAt: token.expirationTimestamp, status };
    };
  }

  /** Warns about the options that have no effect, and loads the stores that the others name. */
  async #checkJaasOptions(): Promise<void> {
    const { settings, logger } = this.#options;
    const inbound = [...settings.inbound].flatMap(([listener, all]) => all.map((one) => [listener, one] as const));
    const warnings = new Set<string>();
    for (const [listener, mechanism] of [...inbound, ...settings.outbound]) {
      const options = this.#users.jaasOf(listener, mechanism)?.options;
      if (options === undefined) continue;
      for (const warning of jaasWarnings(options, mechanism, 'node')) warnings.add(`listener ${listener}: ${warning}`);
      if (mechanism === 'OAUTHBEARER') await this.oauth.provider(listener).loadTls();
    }
    for (const warning of warnings) logger.warn({}, warning);
  }

  async #prepare(): Promise<void> {
    const { settings, world } = this.#options;
    // Fail at startup if this node lacks the credentials to authenticate to other nodes.
    for (const [listener, mechanism] of settings.outbound) {
      this.outbound(listener);
      if (mechanism !== 'OAUTHBEARER') this.#nodeUsers.add(this.#users.nodeCredentials(listener, mechanism).username);
    }
    this.#secret = world.random.bytes(32);
    if (settings.privateListener !== undefined) this.#private = await createPrivateMechanisms(world.random);
    await this.#loadStaticUsers();
  }

  /** Derives a SCRAM credential only for a new password, so that the sessions of the other users stay valid. */
  async #loadStaticUsers(): Promise<void> {
    const { settings, world } = this.#options;
    for (const [listener, offered] of settings.inbound) {
      for (const mechanism of offered) {
        if (mechanism === 'OAUTHBEARER') continue;
        const passwords = new Map(this.#users.passwords(listener, mechanism));
        if (mechanism !== 'PLAIN' && settings.outbound.get(listener) === mechanism) {
          const { username, password } = this.#users.nodeCredentials(listener, mechanism);
          passwords.set(username, password);
        }
        const key = `${listener} ${mechanism}`;
        const users = await mapConcurrently([...passwords], maxConcurrentDerivations, async ([user, password]) => {
          const before = this.#static.get(key)?.get(user);
          if (before?.password === password) return [user, before] as const;
          if (mechanism === 'PLAIN') return [user, { password, scram: undefined }] as const;
          const salting = { salt: world.random.bytes(16), iterations: storedIterations.min };
          return [user, { password, scram: await scramCredential(mechanism, password, salting) }] as const;
        });
        this.#static.set(key, new Map<string, StaticUser>(users));
      }
    }
  }
}

function afterFirstImage(mechanism: ServerMechanism, first: FirstImage): ServerMechanism {
  const wait = (exchange: ServerExchange): ServerExchange => ({
    respond: (message) =>
      first.isLoaded ? exchange.respond(message) : first.promise.then(() => exchange.respond(message)),
  });
  return { name: mechanism.name, begin: () => wait(mechanism.begin()) };
}

/**
 * SASL for a node: the mechanisms by which clients log in at its listeners, and those by which it logs in at others.
 *
 * The users of SCRAM are in the metadata. Those that settings name can log in before anybody has read that: the nodes
 * themselves are among them, and a quorum forms by what all of its members know.
 */
import type { ConfigReader } from '@tidelog/config';
import type { World } from '@tidelog/core';
import { emptyMetadataImage, type MetadataImage } from '@tidelog/metadata';
import type { ClientMechanism, SaslOptions, ServerExchange, ServerMechanism } from '@tidelog/net';
import { clientCredentials } from '../sasl/client-credentials.ts';
import { bearerLogin, plainLogin, scramLogin } from '../sasl/client-mechanisms.ts';
import {
  scramNumbers,
  storedIterations,
  type ScramCredential,
  type ScramMechanism,
} from '../sasl/core/scram-messages.ts';
import { scramCredential } from '../sasl/scram-hashes.ts';
import { bearerMechanism, plainMechanism, scramMechanism, type ScramTokens } from '../sasl/server-mechanisms.ts';
import { tokenCheck } from './bearer-tokens.ts';
import { ConfiguredUsers } from './configured-users.ts';
import type { FirstImage } from './first-image.ts';
import { tokenSecretOf, type SaslMechanism, type SaslSettings } from './sasl-settings.ts';

export interface NodeSaslOptions {
  readonly world: World;
  readonly reader: ConfigReader;
  readonly settings: SaslSettings;
}

export class NodeSasl {
  readonly #options: NodeSaslOptions;
  readonly #users: ConfiguredUsers;
  /** Of users that settings name, by listener and mechanism. */
  readonly #salted = new Map<string, ReadonlyMap<string, ScramCredential>>();
  /** The metadata as far as it is known, with more users and with delegation tokens. */
  #image: MetadataImage = emptyMetadataImage;
  /** Strangers are shown salts that are made of it: by one from a password they could try guesses at home. */
  #secret: Buffer = Buffer.alloc(0);

  private constructor(options: NodeSaslOptions) {
    this.#options = options;
    this.#users = new ConfiguredUsers(options.reader, options.world.disk);
  }

  /** Rejects with a ConfigError when credentials are missing or cannot be read. */
  static async open(options: NodeSaslOptions): Promise<NodeSasl> {
    const sasl = new NodeSasl(options);
    await sasl.#prepare();
    return sasl;
  }

  onMetadata(image: MetadataImage): void {
    this.#image = image;
  }

  /**
   * What a listener of this node asks for; undefined when it asks for no login. With a first image nobody is told that
   * there is no such user before that is there.
   */
  inbound(listener: string, firstImage?: FirstImage): SaslOptions | undefined {
    const { reader, settings } = this.#options;
    const offered = settings.offered.get(listener);
    if (offered === undefined) return undefined;
    return {
      mechanisms: offered.map((mechanism) => this.#mechanism(listener, mechanism, firstImage)),
      maxReauthMs: (mechanism) =>
        reader.number(reader.saslKeyFor({ listener, mechanism }, 'connections.max.reauth.ms')),
      maxReceiveBytes: reader.number(reader.keyFor(listener, 'sasl.server.max.receive.size')),
      failedDelayMs: reader.number('connection.failed.authentication.delay.ms'),
    };
  }

  /** How this node logs in where others have that listener. */
  outbound(listener: string): ClientMechanism | undefined {
    const mechanism = this.#options.settings.used.get(listener);
    if (mechanism === undefined) return undefined;
    if (mechanism === 'OAUTHBEARER') {
      const credentials = this.#users.ownTokens(listener);
      const token = clientCredentials(credentials);
      return bearerLogin(async () => ({ value: await token() }));
    }
    const login = this.#users.ownLogin(listener, mechanism);
    if (mechanism === 'PLAIN') return plainLogin(login);
    return scramLogin(mechanism, login, this.#options.world.random);
  }

  #mechanism(listener: string, mechanism: SaslMechanism, firstImage?: FirstImage): ServerMechanism {
    if (mechanism === 'PLAIN') {
      const passwords = this.#users.passwords(listener, mechanism);
      return plainMechanism((user) => passwords.get(user));
    }
    const { world, reader } = this.#options;
    if (mechanism === 'OAUTHBEARER') return bearerMechanism(tokenCheck(reader, listener, world));
    const salted = this.#salted.get(`${listener} ${mechanism}`);
    const number = scramNumbers[mechanism];
    const credentialOf = (user: string): ScramCredential | undefined =>
      this.#image.scram.get(number, user) ?? salted?.get(user);
    const users = { credentialOf, secret: this.#secret };
    const known = scramMechanism(mechanism, { users, tokens: this.#tokens(mechanism), random: world.random });
    return firstImage === undefined ? known : afterFirstImage(known, firstImage);
  }

  /** Logins by delegation token; undefined where those are not used. */
  #tokens(mechanism: ScramMechanism): ScramTokens | undefined {
    const { reader, world } = this.#options;
    const secret = tokenSecretOf(reader);
    if (secret === undefined) return undefined;
    return async (tokenId) => {
      const token = this.#image.delegationTokens.get(tokenId);
      if (token === undefined || token.expirationTimestamp <= world.clock.wall()) return undefined;
      const credential = await secret.credentialOf(token, mechanism);
      return { credential, owner: token.owner, expiresAt: token.expirationTimestamp };
    };
  }

  /** Salts the passwords of the settings, which takes some milliseconds each. */
  async #prepare(): Promise<void> {
    const { settings, world } = this.#options;
    // What this node lacks for its own logins is told at the start.
    for (const listener of settings.used.keys()) this.outbound(listener);
    this.#secret = world.random.bytes(32);
    for (const [listener, offered] of settings.offered) {
      for (const mechanism of offered) {
        if (mechanism === 'PLAIN' || mechanism === 'OAUTHBEARER') continue;
        const passwords = new Map(this.#users.passwords(listener, mechanism));
        if (settings.used.get(listener) === mechanism) {
          const { username, password } = this.#users.ownLogin(listener, mechanism);
          passwords.set(username, password);
        }
        const salted = Array.from(passwords, async ([user, password]) => {
          const salting = { salt: world.random.bytes(16), iterations: storedIterations.min };
          return [user, await scramCredential(mechanism, password, salting)] as const;
        });
        this.#salted.set(`${listener} ${mechanism}`, new Map(await Promise.all(salted)));
      }
    }
  }
}

function afterFirstImage(mechanism: ServerMechanism, first: FirstImage): ServerMechanism {
  const wait = (exchange: ServerExchange): ServerExchange => ({
    respond: (message) =>
      first.isThere ? exchange.respond(message) : first.promise.then(() => exchange.respond(message)),
  });
  return { name: mechanism.name, begin: () => wait(mechanism.begin()) };
}

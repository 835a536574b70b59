/**
 * How this side logs in. A login is a generator: it yields what the server is to get and is given what the server
 * answers. It ends when it is content with the last answer, and throws when it is not. A mechanism that is not here
 * can be written the same way.
 */
import type { Random } from '@tidelog/core';
import { NetworkError, type ClientMechanism, type ServerAddress } from '@tidelog/net';
import { bearerMessage, bearerRegret } from './core/oauthbearer.ts';
import { plainMessage } from './core/plain.ts';
import { checkServerFinal, clientFinal, clientFirst, readServerFirst } from './core/scram-client.ts';
import type { ScramMechanism } from './core/scram-messages.ts';
import { saltedPassword, scramHashes } from './scram-hashes.ts';

export interface Credentials {
  readonly username: string;
  readonly password: string;
}

export interface ScramCredentials extends Credentials {
  /** They are the id and the HMAC (in base64) of a delegation token. */
  readonly isToken?: boolean | undefined;
}

export function plainLogin({ username, password }: Credentials): ClientMechanism {
  return {
    name: 'PLAIN',
    *login() {
      yield plainMessage(username, password);
    },
  };
}

export function scramLogin(
  name: ScramMechanism,
  { username, password, isToken = false }: ScramCredentials,
  random: Pick<Random, 'bytes'>,
): ClientMechanism {
  const hash = scramHashes[name];
  // Salting takes milliseconds, and a server keeps the salt of a user: the last one is likely to be asked for again.
  let salted: { readonly by: string; readonly key: Promise<Buffer> } | undefined;
  return {
    name,
    async *login() {
      const first = clientFirst(username, random.bytes(18).toString('base64url'), isToken ? ',tokenauth=true' : '');
      const answer = readServerFirst(first, (yield Buffer.from(first.message)).toString());
      const by = `${answer.iterations} ${answer.salt.toString('base64')}`;
      if (salted?.by !== by) salted = { by, key: saltedPassword(hash, password, answer) };
      const final = clientFinal(hash, await salted.key, { first, answer });
      checkServerFinal(hash, final, (yield Buffer.from(final.message)).toString());
    },
  };
}

export interface Token {
  readonly value: string;
  /** More that the server is told (KIP-342). */
  readonly extensions?: Readonly<Record<string, string>> | undefined;
}

/** `token` is asked at every login, and should remember a token for as long as it is valid. */
export function bearerLogin(token: (server: ServerAddress) => Promise<Token>): ClientMechanism {
  return {
    name: 'OAUTHBEARER',
    async *login(server) {
      const { value, extensions } = await token(server).catch((error: unknown) => {
        // Whoever gives tokens may be back soon: that is no reason to give up.
        const text = error instanceof Error ? error.message : String(error);
        throw new NetworkError('connect', `no token for ${server.host}:${server.port} could be had: ${text}`, error);
      });
      const rejection = yield bearerMessage(value, extensions);
      if (rejection.length > 0) yield bearerRegret;
    },
  };
}

/**
 * Client-side SASL mechanisms. Each exchange is a generator that yields the messages for the server and receives the
 * server's responses. It returns if authentication succeeds and throws if a response is invalid. Custom mechanisms can
 * be written the same way.
 */
import { addressText, errorMessage, type Random } from '@tidelog/base';
import { NetworkError, type ClientMechanism, type ServerAddress } from '@tidelog/net';
import { bearerMessage, bearerErrorAck } from './core/oauthbearer.ts';
import { plainMessage } from './core/plain.ts';
import { checkServerFinal, clientFinal, clientFirst, readServerFirst } from './core/scram-client.ts';
import type { ScramMechanism } from './core/scram-messages.ts';
import { saltedPassword, scramHashes } from './scram-hashes.ts';

export interface Credentials {
  readonly username: string;
  readonly password: string;
}

export interface ScramCredentials extends Credentials {
  /** True if `username` is a delegation token ID and `password` is the token's base64-encoded HMAC. */
  readonly isToken?: boolean | undefined;
}

export function plainClient({ username, password }: Credentials): ClientMechanism {
  return {
    name: 'PLAIN',
    *authenticate() {
      yield plainMessage(username, password);
    },
  };
}

export function scramClient(
  name: ScramMechanism,
  { username, password, isToken = false }: ScramCredentials,
  random: Pick<Random, 'bytes'>,
): ClientMechanism {
  const hash = scramHashes[name];
  // Cache the last salted password: deriving it takes milliseconds, and a user's salt rarely changes.
  let salted: { readonly by: string; readonly key: Promise<Buffer> } | undefined;
  return {
    name,
    async *authenticate() {
      const first = clientFirst(username, random.bytes(18).toString('base64url'), isToken ? ',tokenauth=true' : '');
      const serverFirst = readServerFirst(first, (yield Buffer.from(first.message)).toString());
      const by = `${serverFirst.iterations} ${serverFirst.salt.toString('base64')}`;
      if (salted?.by !== by) salted = { by, key: saltedPassword(hash, password, serverFirst) };
      const final = clientFinal(hash, await salted.key, { first, serverFirst });
      checkServerFinal(hash, final, (yield Buffer.from(final.message)).toString());
    },
  };
}

export interface Token {
  readonly value: string;
  /** SASL extensions to send to the server along with the token (KIP-342). */
  readonly extensions?: Readonly<Record<string, string>> | undefined;
}

/**
 * Creates the OAUTHBEARER client mechanism. `token` is called for every authentication, so it should cache its result.
 */
export function bearerClient(token: (server: ServerAddress) => Promise<Token>): ClientMechanism {
  return {
    name: 'OAUTHBEARER',
    async *authenticate(server) {
      const { value, extensions } = await token(server).catch((error: unknown) => {
        // The identity provider may recover, so report a retriable connection error.
        const text = errorMessage(error);
        throw new NetworkError(
          'connect',
          `cannot obtain an OAUTHBEARER token for ${addressText(server)}: ${text}`,
          error,
        );
      });
      const rejection = yield bearerMessage(value, extensions);
      if (rejection.length > 0) yield bearerErrorAck;
    },
  };
}

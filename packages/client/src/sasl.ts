/** SASL authentication options. */
import { AsyncResource } from 'node:async_hooks';
import type { Random } from '@tidelog/base';
import type { ClientMechanism, ServerAddress } from '@tidelog/net';
import { bearerClient, plainClient, scramClient, type ScramMechanism } from '@tidelog/security/sasl';
import { bindCallbacks } from './async-context.ts';
import { KafkaError } from './kafka-error.ts';

/** SASL authentication with a username and password. */
export interface SaslPasswordOptions {
  /** The SASL mechanism name (sasl.mechanism). */
  readonly mechanism: 'PLAIN' | ScramMechanism;
  /** The username, or the ID of a delegation token. */
  readonly username: string;
  /** The password, or the base64 HMAC of a delegation token. */
  readonly password: string;
  /**
   * Set to true if the credentials are a delegation token. SCRAM only.
   * @defaultValue false
   */
  readonly isToken?: boolean | undefined;
}

/** An OAuth bearer token. Accepts the shapes of kafkajs (`{ value }`) and aws-msk-iam-sasl-signer-js (`{ token }`). */
export type OAuthToken =
  | string
  | { readonly token: string }
  | { readonly value: string; readonly extensions?: Readonly<Record<string, string>> };

/** SASL/OAUTHBEARER authentication. */
export interface SaslOAuthOptions {
  /** The SASL mechanism name (sasl.mechanism). */
  readonly mechanism: 'OAUTHBEARER';
  /** Returns a token. Called for every authentication, including reauthentication before the session expires. */
  readonly token: (broker: ServerAddress) => OAuthToken | Promise<OAuthToken>;
}

/**
 * A custom SASL mechanism.
 *
 * @example
 * ```ts
 * const sasl = { mechanism: 'X-TICKET', async *authenticate() { yield Buffer.from(await ticket()); } };
 * ```
 */
export interface CustomSaslMechanism {
  /** The SASL mechanism name (sasl.mechanism). */
  readonly mechanism: string;
  /** A generator for one SASL exchange. Each `yield` sends bytes to the broker and returns the broker's response. */
  readonly authenticate: ClientMechanism['authenticate'];
}

/** The SASL mechanism and credentials for the `sasl` option. */
export type SaslOptions = SaslPasswordOptions | SaslOAuthOptions | CustomSaslMechanism;

/** Creates the SASL mechanism. Throws INVALID_ARGUMENT for missing credentials or an unknown mechanism. */
export function mechanismOf(sasl: SaslOptions, random: Random): ClientMechanism {
  if ('authenticate' in sasl) {
    // The body of a generator runs in the context of each `next` call.
    const authenticate = AsyncResource.bind((server: ServerAddress) => bindCallbacks(sasl.authenticate(server)));
    return { name: sasl.mechanism, authenticate };
  }
  if ('token' in sasl) return bearerClient(async (broker) => tokenOf(await sasl.token(broker)));
  const { mechanism, username, password } = sasl;
  if (typeof username !== 'string' || username === '' || typeof password !== 'string') {
    throw new KafkaError('INVALID_ARGUMENT', `SASL mechanism ${mechanism} requires a username and a password`);
  }
  if (mechanism === 'PLAIN') return plainClient(sasl);
  if (mechanism === 'SCRAM-SHA-256' || mechanism === 'SCRAM-SHA-512') return scramClient(mechanism, sasl, random);
  const known = 'PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or a custom authenticate function';
  throw new KafkaError('INVALID_ARGUMENT', `Unsupported SASL mechanism ${String(mechanism)}: use ${known}`);
}

function tokenOf(response: OAuthToken): { value: string; extensions?: Readonly<Record<string, string>> | undefined } {
  if (typeof response === 'string') return { value: response };
  return 'token' in response ? { value: response.token } : response;
}

/** How an application logs in at its brokers: `sasl: { mechanism: 'SCRAM-SHA-512', username, password }`. */
import type { Random } from '@tidelog/core';
import type { ClientMechanism, ServerAddress } from '@tidelog/net';
import { bearerClient, plainClient, scramClient, type ScramMechanism } from '@tidelog/security/sasl';
import { KafkaError } from './kafka-error.ts';

export interface SaslPasswordOptions {
  readonly mechanism: 'PLAIN' | ScramMechanism;
  readonly username: string;
  readonly password: string;
  /** With SCRAM: they are the id and the HMAC (in base64) of a delegation token. */
  readonly isToken?: boolean | undefined;
}

/** A token. Those of kafkajs (`{ value }`) and of aws-msk-iam-sasl-signer-js (`{ token }`) fit as they are. */
export type OAuthToken =
  | string
  | { readonly token: string }
  | { readonly value: string; readonly extensions?: Readonly<Record<string, string>> };

export interface SaslOAuthOptions {
  readonly mechanism: 'OAUTHBEARER';
  /** Asked at every login. Brokers end a session with its token; the client logs in again before that. */
  readonly token: (broker: ServerAddress) => OAuthToken | Promise<OAuthToken>;
}

/**
 * A mechanism that is not here. `login` is a generator: it yields what the broker is to get and is given the answer.
 *
 * @example { mechanism: 'X-TICKET', async *authenticate() { yield Buffer.from(await ticket()); } }
 */
export interface CustomSaslMechanism {
  readonly mechanism: string;
  readonly authenticate: ClientMechanism['authenticate'];
}

export type SaslOptions = SaslPasswordOptions | SaslOAuthOptions | CustomSaslMechanism;

/** Throws INVALID_ARGUMENT when something is missing. */
export function mechanismOf(sasl: SaslOptions, random: Random): ClientMechanism {
  if ('authenticate' in sasl) return { name: sasl.mechanism, authenticate: sasl.authenticate };
  if ('token' in sasl) return bearerClient(async (broker) => tokenOf(await sasl.token(broker)));
  const { mechanism, username, password } = sasl;
  if (typeof username !== 'string' || username === '' || typeof password !== 'string') {
    throw new KafkaError('INVALID_ARGUMENT', `sasl: ${mechanism} needs a username and a password`);
  }
  if (mechanism === 'PLAIN') return plainClient(sasl);
  if (mechanism === 'SCRAM-SHA-256' || mechanism === 'SCRAM-SHA-512') return scramClient(mechanism, sasl, random);
  const known = 'PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 and OAUTHBEARER';
  throw new KafkaError('INVALID_ARGUMENT', `sasl: there are ${known}, but no ${String(mechanism)} without a login`);
}

function tokenOf(answer: OAuthToken): { value: string; extensions?: Readonly<Record<string, string>> | undefined } {
  if (typeof answer === 'string') return { value: answer };
  return 'token' in answer ? { value: answer.token } : answer;
}

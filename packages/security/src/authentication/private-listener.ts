/**
 * The controller listener that a single-node server adds by itself. If all configured listeners authenticate, this one
 * admits only the node, with a password that exists only in the memory of the process.
 */
import type { Random } from '@tidelog/base';
import type { ConfigReader } from '@tidelog/config';
import type { ClientMechanism, ServerMechanism } from '@tidelog/net';
import { scramClient } from '../sasl/client-mechanisms.ts';
import { storedIterations } from '../sasl/core/scram-messages.ts';
import { scramCredential } from '../sasl/scram-hashes.ts';
import { scramMechanism } from '../sasl/server-mechanisms.ts';
import type { SecurityProtocols } from '../security-protocols.ts';

/** The node's principal on its private listener. Every user name and certificate yields the type `User`. */
export const selfPrincipal = 'Node:self';

export interface PrivateMechanisms {
  readonly server: ServerMechanism;
  readonly client: ClientMechanism;
}

/** Returns `implied` if it is the only one of the node's listeners that admits anonymous clients. */
export function privateListenerOf(
  reader: ConfigReader,
  protocols: SecurityProtocols,
  own: readonly string[],
  implied: string | undefined,
): string | undefined {
  const admitsAnonymous = (name: string): boolean =>
    protocols.get(name) === 'PLAINTEXT' ||
    (protocols.get(name) === 'SSL' && reader.get(reader.keyFor(name, 'ssl.client.auth')) !== 'required');
  return own.every((name) => admitsAnonymous(name) === (name === implied)) ? implied : undefined;
}

export async function createPrivateMechanisms(random: Random): Promise<PrivateMechanisms> {
  const name = 'SCRAM-SHA-256';
  const password = random.bytes(32).toString('base64url');
  const credential = await scramCredential(name, password, {
    salt: random.bytes(16),
    iterations: storedIterations.min,
  });
  const users = { credentialOf: () => credential, secret: random.bytes(32) };
  const scram = scramMechanism(name, { users, tokens: undefined, random });
  const begin: ServerMechanism['begin'] = () => {
    const exchange = scram.begin();
    return {
      async respond(message) {
        const step = await exchange.respond(message);
        return step.kind === 'authenticated' ? { ...step, principal: selfPrincipal } : step;
      },
    };
  };
  return { server: { name, begin }, client: scramClient(name, { username: 'self', password }, random) };
}

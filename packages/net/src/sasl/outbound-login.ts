/** Logs in at a server over a link that has just been opened, or again before the session there ends (KIP-368). */
import type { Millis } from '@tidelog/core';
import {
  ErrorCode,
  ProtocolError,
  SaslAuthenticate,
  SaslHandshake,
  type Api,
  type RequestInputOf,
  type ResponseOf,
} from '@tidelog/protocol';
import { NetworkError } from '../network-error.ts';
import type { ClientMechanism, LoginSteps, ServerAddress } from './mechanism.ts';

export interface OutboundLogin {
  readonly mechanism: ClientMechanism;
  readonly server: ServerAddress;
  /** Rejects with a NetworkError. */
  readonly ask: <A extends Api>(api: A, request: RequestInputOf<A>) => Promise<ResponseOf<A>>;
}

/** How long the session lasts, 0 being for ever. Rejects with a NetworkError. */
export async function logIn({ mechanism, server, ask }: OutboundLogin): Promise<Millis> {
  const { errorCode, mechanisms } = await ask(SaslHandshake, { mechanism: mechanism.name });
  if (errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM) {
    throw rejected(server, errorCode, `it does not take ${mechanism.name}, but ${mechanisms.join(', ')}`);
  }
  if (errorCode !== ErrorCode.NONE) throw rejected(server, errorCode, 'this listener does not ask for SASL');
  const steps = mechanism.login(server);
  let lifetimeMs = 0;
  for (let step = await next(server, steps); step.done !== true;) {
    const answer = await ask(SaslAuthenticate, { authBytes: Buffer.from(step.value) });
    if (answer.errorCode !== ErrorCode.NONE) {
      throw rejected(server, answer.errorCode, answer.errorMessage ?? `the login by ${mechanism.name} failed`);
    }
    lifetimeMs = answer.sessionLifetimeMs;
    step = await next(server, steps, answer.authBytes);
  }
  return lifetimeMs;
}

/** What the mechanism does not like about an answer makes the server one that is not to be trusted. */
async function next(
  server: ServerAddress,
  steps: LoginSteps,
  answer?: Buffer,
): Promise<IteratorResult<Uint8Array, void>> {
  try {
    return await (answer === undefined ? steps.next(Buffer.alloc(0)) : steps.next(answer));
  } catch (error) {
    if (error instanceof NetworkError) throw error;
    throw rejected(
      server,
      ErrorCode.SASL_AUTHENTICATION_FAILED,
      error instanceof Error ? error.message : String(error),
    );
  }
}

function rejected({ host, port }: ServerAddress, errorCode: number, detail: string): NetworkError {
  return new NetworkError(
    'login',
    `no login at ${host}:${port}: ${detail}`,
    new ProtocolError(errorCode as ErrorCode, detail),
  );
}

/**
 * The client side of SASL: authenticates a new connection, or re-authenticates before the session expires (KIP-368).
 */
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
  /** Sends a request on the connection that is being authenticated. Rejects with a NetworkError. */
  readonly ask: <A extends Api>(api: A, request: RequestInputOf<A>) => Promise<ResponseOf<A>>;
}

/** Runs the SASL exchange and returns the session lifetime (0 if unlimited). Rejects with a NetworkError. */
export async function logIn({ mechanism, server, ask }: OutboundLogin): Promise<Millis> {
  const { errorCode, mechanisms } = await ask(SaslHandshake, { mechanism: mechanism.name });
  if (errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM) {
    throw rejected(
      server,
      errorCode,
      `mechanism ${mechanism.name} is not enabled; the broker supports ${mechanisms.join(', ')}`,
    );
  }
  if (errorCode !== ErrorCode.NONE) throw rejected(server, errorCode, 'SASL is not enabled on this listener');
  const steps = mechanism.login(server);
  let lifetimeMs = 0;
  for (let step = await next(server, steps); step.done !== true;) {
    const answer = await ask(SaslAuthenticate, { authBytes: Buffer.from(step.value) });
    if (answer.errorCode !== ErrorCode.NONE) {
      throw rejected(
        server,
        answer.errorCode,
        answer.errorMessage ?? `the broker rejected the ${mechanism.name} credentials`,
      );
    }
    lifetimeMs = answer.sessionLifetimeMs;
    step = await next(server, steps, answer.authBytes);
  }
  return lifetimeMs;
}

/**
 * Advances the mechanism by one step. If it rejects the server's token, the server is untrusted and the exchange fails.
 */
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
    `SASL authentication with ${host}:${port} failed: ${detail}`,
    new ProtocolError(errorCode as ErrorCode, detail),
  );
}

/**
 * The client side of SASL: authenticates a new connection, or re-authenticates before the session expires (KIP-368).
 */
import { addressText, errorMessage, type Millis } from '@tidelog/base';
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
import type { ClientMechanism, ClientExchange, ServerAddress } from './mechanism.ts';

export interface ClientAuthenticationOptions {
  readonly mechanism: ClientMechanism;
  readonly server: ServerAddress;
  /** Sends a request on the connection that is being authenticated. Rejects with a NetworkError. */
  readonly sendSasl: <A extends Api>(api: A, request: RequestInputOf<A>) => Promise<ResponseOf<A>>;
}

/** Runs the SASL exchange and returns the session lifetime (0 if unlimited). Rejects with a NetworkError. */
export async function authenticateClient({
  mechanism,
  server,
  sendSasl,
}: ClientAuthenticationOptions): Promise<Millis> {
  const { errorCode, mechanisms } = await sendSasl(SaslHandshake, { mechanism: mechanism.name });
  if (errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM) {
    throw rejected(
      server,
      errorCode,
      `mechanism ${mechanism.name} is not enabled; the broker supports ${mechanisms.join(', ')}`,
    );
  }
  if (errorCode !== ErrorCode.NONE) throw rejected(server, errorCode, 'SASL is not enabled on this listener');
  const steps = mechanism.authenticate(server);
  let lifetimeMs = 0;
  for (let step = await next(server, steps); step.done !== true;) {
    const response = await sendSasl(SaslAuthenticate, { authBytes: Buffer.from(step.value) });
    if (response.errorCode !== ErrorCode.NONE) {
      throw rejected(
        server,
        response.errorCode,
        response.errorMessage ?? `the broker rejected the ${mechanism.name} credentials`,
      );
    }
    lifetimeMs = response.sessionLifetimeMs;
    step = await next(server, steps, response.authBytes);
  }
  return lifetimeMs;
}

/**
 * Advances the SASL mechanism by one step. If the mechanism rejects the server's token, the server cannot be trusted
 * and the exchange fails.
 */
async function next(
  server: ServerAddress,
  steps: ClientExchange,
  response?: Buffer,
): Promise<IteratorResult<Uint8Array, void>> {
  try {
    return await (response === undefined ? steps.next(Buffer.alloc(0)) : steps.next(response));
  } catch (error) {
    if (error instanceof NetworkError) throw error;
    throw rejected(server, ErrorCode.SASL_AUTHENTICATION_FAILED, errorMessage(error));
  }
}

function rejected({ host, port }: ServerAddress, errorCode: number, detail: string): NetworkError {
  return new NetworkError(
    'authentication',
    `SASL authentication with ${addressText({ host, port })} failed: ${detail}`,
    new ProtocolError(errorCode as ErrorCode, detail),
  );
}

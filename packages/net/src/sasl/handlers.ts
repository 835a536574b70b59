/**
 * Handles SaslHandshake v0-1 and SaslAuthenticate v0-2 on every listener (KIP-43, KIP-152). After a v0 handshake, the
 * client sends raw SASL tokens instead of SaslAuthenticate requests.
 */
import { ErrorCode, SaslAuthenticate, SaslHandshake } from '@tidelog/protocol';
import { bind, handler, type BoundHandler } from '../handler.ts';

const saslDisabled = 'SASL is not enabled on this listener: set security.protocol to PLAINTEXT or SSL';

const saslHandshake = handler(SaslHandshake, [0, 1], (_: undefined, { mechanism }, { authenticator, apiVersion }) => {
  return (
    authenticator?.handshake(mechanism, apiVersion === 0) ?? { errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms: [] }
  );
});

const saslAuthenticate = handler(SaslAuthenticate, [0, 2], (_: undefined, { authBytes }, { authenticator }) => {
  if (authenticator !== undefined) return authenticator.authenticate(authBytes);
  return { errorCode: ErrorCode.ILLEGAL_SASL_STATE, errorMessage: saslDisabled, authBytes: Buffer.alloc(0) };
});

export const saslHandlers: readonly BoundHandler[] = [
  bind(saslHandshake, undefined),
  bind(saslAuthenticate, undefined),
];

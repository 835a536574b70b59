/**
 * Supports clients that use SaslHandshake v0. They exchange raw, length-prefixed SASL tokens without Kafka request
 * headers, and get no response if authentication fails. This module converts between raw tokens and SaslAuthenticate.
 */
import { Chunks } from '@tidelog/base';
import { ErrorCode, RequestHeader, SaslAuthenticate } from '@tidelog/protocol';

export const rawTokenMinBytes = 1;
const lengthBytes = 4;
const correlationIdBytes = 4;

export function toSaslRequest(message: Chunks): Chunks {
  const header = { requestApiKey: SaslAuthenticate.key, requestApiVersion: 0, correlationId: 0, clientId: null };
  return Chunks.join([
    RequestHeader.encode(header, SaslAuthenticate.requestHeaderVersion(0)),
    SaslAuthenticate.request.encode({ authBytes: message.toBuffer() }, 0),
  ]);
}

/** Converts a SaslAuthenticate response to a raw token, or to nothing on failure. Other responses pass through. */
export function toRawTokenResponse({
  apiName,
  response,
}: {
  readonly apiName: string;
  readonly response: readonly Buffer[];
}): readonly Buffer[] {
  if (apiName !== SaslAuthenticate.name) return response;
  const bytes = Chunks.of(Buffer.concat(response));
  const { errorCode, authBytes } = SaslAuthenticate.response.decode(bytes, 0, lengthBytes + correlationIdBytes);
  if (errorCode !== ErrorCode.NONE) return [];
  const length = Buffer.alloc(lengthBytes);
  length.writeInt32BE(authBytes.length);
  return [length, authBytes];
}

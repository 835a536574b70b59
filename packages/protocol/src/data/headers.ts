/**
 * Request and response headers. Each API determines which header version goes with each of its versions.
 *
 * The client ID keeps its non-compact encoding in flexible versions, so that a broker can read it in any version
 * (KIP-482). A header is limited to 8 KiB because it is decoded before the client is authenticated.
 */
import { int16, int32, string } from '../schema/field.ts';
import { data } from '../schema/message.ts';

/** The header that precedes every request body. */
export const RequestHeader = data('RequestHeader', {
  versions: [1, 2],
  flexibleSince: 2,
  maxBytes: 8192,
  fields: {
    requestApiKey: int16(),
    requestApiVersion: int16(),
    correlationId: int32(),
    clientId: string({ nullable: true, neverFlexible: true }),
  },
});

/** The header that precedes every response body. */
export const ResponseHeader = data('ResponseHeader', {
  versions: [0, 1],
  flexibleSince: 1,
  fields: {
    correlationId: int32(),
  },
});

import { api } from '../../schema/api.ts';
import { array, int16, string } from '../../schema/field.ts';

/** Selects the SASL mechanism for a connection. */
// v0  raw SASL tokens follow, without Kafka request headers
// v1  SASL tokens are sent in SaslAuthenticate requests (KIP-152)
export const SaslHandshake = api('SaslHandshake', {
  key: 17,
  versions: [0, 1],

  request: {
    mechanism: string(),
  },
  response: {
    errorCode: int16(),
    mechanisms: array(string()),
  },
});

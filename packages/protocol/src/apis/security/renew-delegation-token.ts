import { api } from '../../schema/api.ts';
import { bytes, int16, int32, int64 } from '../../schema/field.ts';

/** Extends the expiry time of a delegation token. */
// v2  uses the flexible encoding
export const RenewDelegationToken = api('RenewDelegationToken', {
  key: 39,
  versions: [1, 2],
  flexibleSince: 2,

  request: {
    hmac: bytes(),
    renewPeriodMs: int64(),
  },
  response: {
    errorCode: int16(),
    expiryTimestampMs: int64(),
    throttleTimeMs: int32({ default: 0 }),
  },
});

import { api } from '../schema/api.ts';
import { int16, int32, string } from '../schema/field.ts';

/** Removes the registration of a decommissioned controller (KIP-1312). */
export const UnregisterController = api('UnregisterController', {
  key: 94,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    controllerId: int32(),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    errorMessage: string({ nullable: true }),
  },
});

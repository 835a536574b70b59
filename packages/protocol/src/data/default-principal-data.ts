/**
 * The client principal in an Envelope request that a broker forwards to the controller (KIP-590). An int16 version
 * precedes it.
 */
import { boolean, string } from '../schema/field.ts';
import { data } from '../schema/message.ts';

export const DefaultPrincipalData = data('DefaultPrincipalData', {
  versions: [0, 0],
  flexibleSince: 0,
  fields: {
    type: string(),
    name: string(),
    tokenAuthenticated: boolean(),
  },
});

import { api } from '../../schema/api.ts';
import { array, bytes, int16, int32, int8, string } from '../../schema/field.ts';

/** Sets and deletes SCRAM credentials. The client sends the salted password, not the password itself (KIP-554). */
export const AlterUserScramCredentials = api('AlterUserScramCredentials', {
  key: 51,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    deletions: array({
      name: string(),
      mechanism: int8(),
    }),
    upsertions: array({
      name: string(),
      mechanism: int8(),
      iterations: int32(),
      salt: bytes(),
      saltedPassword: bytes(),
    }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    results: array({
      user: string(),
      errorCode: int16(),
      errorMessage: string({ nullable: true }),
    }),
  },
});

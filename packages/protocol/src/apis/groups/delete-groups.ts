import { api } from '../../schema/api.ts';
import { array, int16, int32, string } from '../../schema/field.ts';

/** Deletes empty groups and their committed offsets. */
// v1  the response reports the throttle time
// v2  uses the flexible encoding
// v3  the response includes an error message
export const DeleteGroups = api('DeleteGroups', {
  key: 42,
  versions: [0, 3],
  flexibleSince: 2,

  request: {
    groupsNames: array(string()),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    results: array({
      groupId: string(),
      errorCode: int16(),
      errorMessage: string({ since: 3, nullable: true, default: null }),
    }),
  },
});

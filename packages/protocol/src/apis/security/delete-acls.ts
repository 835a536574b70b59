import { api } from '../../schema/api.ts';
import { array, int16, int32, int8, string } from '../../schema/field.ts';

/** Deletes the ACLs that match the given filters. */
// v1  adds resource pattern types (KIP-290)
// v2  uses the flexible encoding
// v3  adds the USER resource type (KIP-373)
export const DeleteAcls = api('DeleteAcls', {
  key: 31,
  versions: [1, 3],
  flexibleSince: 2,

  request: {
    filters: array({
      resourceTypeFilter: int8(),
      resourceNameFilter: string({ nullable: true }),
      patternTypeFilter: int8({ default: 3 }),
      principalFilter: string({ nullable: true }),
      hostFilter: string({ nullable: true }),
      operation: int8(),
      permissionType: int8(),
    }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    filterResults: array({
      errorCode: int16(),
      errorMessage: string({ nullable: true }),
      matchingAcls: array({
        errorCode: int16(),
        errorMessage: string({ nullable: true }),
        resourceType: int8(),
        resourceName: string(),
        patternType: int8({ default: 3 }),
        principal: string(),
        host: string(),
        operation: int8(),
        permissionType: int8(),
      }),
    }),
  },
});

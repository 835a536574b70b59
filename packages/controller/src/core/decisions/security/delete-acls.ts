/** Applies DeleteAcls. An ACL that matches several filters is deleted once and reported for each of them. */
import { ErrorCode, type DeleteAcls, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { aclMatcher, unknownFilter } from '@tidelog/security';
import type { Decision, DecisionContext, SteppedDecision } from '../../decision.ts';
import { mapEach } from '../../lists.ts';
import { rejection } from '../../rejection.ts';
import { aclsPerRequestMax } from './create-acls.ts';

export type DeleteAclsRequest = RequestOf<typeof DeleteAcls>;

export type DeleteAclsResponse = ResponseInputOf<typeof DeleteAcls>;

/**
 * The maximum product of the number of filters and the number of ACLs. Other writes, including broker heartbeats,
 * wait while the filters are matched.
 */
const comparisonsMax = 10_000_000;

export function* decideDeleteAcls(
  { image }: DecisionContext,
  { filters }: DeleteAclsRequest,
): SteppedDecision<DeleteAclsResponse> {
  const reject = (detail: string): Decision<DeleteAclsResponse> => {
    const result = { ...rejection(ErrorCode.POLICY_VIOLATION, detail), matchingAcls: [] };
    return { records: [], response: { filterResults: filters.map(() => result) } };
  };
  const all = [...image.acls.values()];
  const filtersMax = Math.min(aclsPerRequestMax, Math.ceil(comparisonsMax / all.length));
  if (filters.length > filtersMax) return reject(`The request exceeds the limit of ${filtersMax} ACL filters.`);
  const deleted = new Set<string>();
  const filterResults: DeleteAclsResponse['filterResults'][number][] = [];
  let matches = 0;
  for (const filter of filters) {
    yield;
    const isWanted = aclMatcher(filter);
    if (isWanted === undefined) {
      filterResults.push({ ...unknownFilter, matchingAcls: [] });
      continue;
    }
    const matching = all.filter(isWanted);
    // Count an ACL once per matching filter, because each match adds an entry to the response.
    matches += matching.length;
    if (matches > aclsPerRequestMax) return reject(`More than ${aclsPerRequestMax} ACLs match. Use narrower filters.`);
    for (const { id } of matching) deleted.add(id);
    const matchingAcls = yield* mapEach(matching, (acl) => ({ ...acl, errorCode: ErrorCode.NONE, errorMessage: null }));
    filterResults.push({ errorCode: ErrorCode.NONE, errorMessage: null, matchingAcls });
  }
  const records = Array.from(deleted, (id) => ({ type: 'removeAccessControlEntry', id }) as const);
  return { records, response: { filterResults } };
}

/** DeleteAcls: removes what the filters match. An entry that several of them match is in the answer to each. */
import { ErrorCode, type DeleteAcls, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { aclMatcher, unknownFilter } from '@tidelog/security';
import type { Decision, DecisionContext } from '../decision.ts';
import { rejection } from '../rejection.ts';
import { aclsPerRequestMax } from './create-acls.ts';

export type DeleteAclsRequest = RequestOf<typeof DeleteAcls>;

export type DeleteAclsResponse = ResponseInputOf<typeof DeleteAcls>;

/** Every filter is held against every ACL, in one turn of the loop that also answers heartbeats. */
const comparisonsMax = 10_000_000;

export function decideDeleteAcls(
  { image }: DecisionContext,
  { filters }: DeleteAclsRequest,
): Decision<DeleteAclsResponse> {
  const reject = (detail: string): Decision<DeleteAclsResponse> => {
    const result = { ...rejection(ErrorCode.POLICY_VIOLATION, detail), matchingAcls: [] };
    return { records: [], response: { filterResults: filters.map(() => result) } };
  };
  const all = [...image.acls.values()];
  const filtersMax = Math.min(aclsPerRequestMax, Math.ceil(comparisonsMax / all.length));
  if (filters.length > filtersMax) return reject(`Over ${filtersMax} filters: send fewer at a time`);
  const deleted = new Set<string>();
  const filterResults: DeleteAclsResponse['filterResults'][number][] = [];
  let matches = 0;
  for (const filter of filters) {
    const isWanted = aclMatcher(filter);
    if (isWanted === undefined) {
      filterResults.push({ ...unknownFilter, matchingAcls: [] });
      continue;
    }
    const matching = all.filter(isWanted);
    // An ACL counts for each filter that matches it, as the answer grows by it each time.
    matches += matching.length;
    if (matches > aclsPerRequestMax) return reject(`Over ${aclsPerRequestMax} matches: use narrower filters`);
    for (const { id } of matching) deleted.add(id);
    const matchingAcls = matching.map((acl) => ({ ...acl, errorCode: ErrorCode.NONE, errorMessage: null }));
    filterResults.push({ errorCode: ErrorCode.NONE, errorMessage: null, matchingAcls });
  }
  const records = Array.from(deleted, (id) => ({ type: 'removeAccessControlEntry', id }) as const);
  return { records, response: { filterResults } };
}

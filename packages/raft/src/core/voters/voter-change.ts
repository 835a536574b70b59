/**
 * Handles voter changes on the leader (KIP-853). Only one change is in progress at a time, and its VotersRecord takes
 * effect as soon as it is appended.
 *
 * A new voter must be reachable, support the current kraft.version and have caught up as an observer. Adding a voter
 * can raise the size of the majority, so commits could otherwise stall while waiting for the new voter.
 */
import { ErrorCode } from '@tidelog/protocol';
import { checkLeaderRequest } from '../fetch.ts';
import type { InFlightRequest } from '../in-flight-requests.ts';
import { appendControl } from '../leader-append.ts';
import { addProgress, checkQuorumFactor, isCaughtUp, isHighWatermarkKnown } from '../leader-progress.ts';
import type { Member } from '../member.ts';
import type {
  AddVoterRequest,
  ApiVersionsResponse,
  RemoveVoterRequest,
  UpdateVoterRequest,
  VoterChangeResponse,
} from '../messages.ts';
import { addressOn, mayBeReplica, replicaName } from './replica-key.ts';
import type { Leader, VoterChange } from '../states.ts';
import { supportedKraftVersions, type VersionRange, type Voter, type VoterSet } from './voter-set.ts';

type ChangeKind = VoterChangeResponse['kind'];
type Rejection = { readonly error: ErrorCode; readonly detail: string } | undefined;

export function handleAddVoter(member: Member, token: number, request: AddVoterRequest): void {
  const { voter, endpoints, ackWhenCommitted } = request;
  const { role, log } = member;
  if (role.role !== 'leader') return rejectAsNoLeader(member, token, 'addVoter');
  const rejection = rejectChange(member, role);
  if (rejection !== undefined) return respond(member, token, 'addVoter', rejection);
  if (voter.id < 0 || !isReachable(member, request)) {
    return respond(member, token, 'addVoter', invalid(`a voter requires a node ID and ${neededListener(member)}`));
  }
  if (log.voters.get(voter.id) !== undefined) {
    const detail = `node ${voter.id} is already a voter; to replace its directory ID, remove the voter first`;
    return respond(member, token, 'addVoter', { error: ErrorCode.DUPLICATE_VOTER, detail });
  }
  const deadline = member.now + Math.max(0, request.timeoutMs);
  const change = { token, voter, endpoints, ackWhenCommitted, deadline, kraftVersions: undefined, offset: undefined };
  role.voterChange = { kind: 'addVoter', ...change };
  pollVoterChange(member, role);
}

export function handleRemoveVoter(member: Member, token: number, { voter }: RemoveVoterRequest): void {
  const { role, log } = member;
  if (role.role !== 'leader') return rejectAsNoLeader(member, token, 'removeVoter');
  const rejection = rejectChange(member, role);
  if (rejection !== undefined) return respond(member, token, 'removeVoter', rejection);
  const known = log.voters.get(voter.id);
  if (known === undefined || known.directoryId !== voter.directoryId) {
    const detail = `${replicaName(voter)} is not a voter`;
    return respond(member, token, 'removeVoter', { error: ErrorCode.VOTER_NOT_FOUND, detail });
  }
  if (log.voters.size === 1) return respond(member, token, 'removeVoter', invalid('cannot remove the last voter'));
  const offset = appendVoters(member, role, log.voters.without(voter));
  const deadline = member.now + member.config.requestTimeoutMs;
  const change = { token, voter, endpoints: [], ackWhenCommitted: true, deadline, kraftVersions: undefined, offset };
  role.voterChange = { kind: 'removeVoter', ...change };
}

/**
 * Handles UpdateRaftVoter. The leader responds before the update is committed. The voter sends the request again if the
 * update never appears in the log that it fetches.
 */
export function handleUpdateVoter(member: Member, token: number, request: UpdateVoterRequest): void {
  const { voter, endpoints, kraftVersions } = request;
  const { log } = member;
  const error = checkLeaderRequest(member, request.currentLeaderEpoch);
  const { role } = member;
  if (error !== ErrorCode.NONE || role.role !== 'leader') {
    return respond(member, token, 'updateVoter', {
      error,
      detail: 'this node is not the quorum leader in the requested epoch',
    });
  }
  if (!isReachable(member, request) || kraftVersions.min > kraftVersions.max) {
    const detail = `a voter requires ${neededListener(member)} and a valid kraft.version range`;
    return respond(member, token, 'updateVoter', invalid(detail));
  }
  const known = log.voters.get(voter.id);
  if (known === undefined || !mayBeReplica(known, voter)) {
    const detail = `${replicaName(voter)} is not a voter`;
    return respond(member, token, 'updateVoter', { error: ErrorCode.VOTER_NOT_FOUND, detail });
  }
  if (log.kraftVersion === 0) {
    role.voterUpdates.set(voter.id, { ...voter, endpoints, kraftVersions });
    return respond(member, token, 'updateVoter');
  }
  const rejection = rejectChange(member, role) ?? rejectVersions(member, kraftVersions);
  if (rejection !== undefined) return respond(member, token, 'updateVoter', rejection);
  const updated: Voter = { ...voter, endpoints, kraftVersions };
  appendVoters(member, role, log.voters.with(updated));
  respond(member, token, 'updateVoter');
}

/** Returns true if the voter has an endpoint on the listener that the leader uses to connect to controllers. */
function isReachable({ options }: Member, { voter, endpoints }: AddVoterRequest | UpdateVoterRequest): boolean {
  return addressOn(options.listenerName, { id: voter.id, endpoints }) !== undefined;
}

function neededListener({ options }: Member): string {
  return `an endpoint for the controller listener ${options.listenerName}`;
}

/** Returns the voter set for the given kraft.version, or an error message if the upgrade is not possible. */
export function planKraftVersion({ log, local, options }: Member, role: Leader, version: number): Voter[] | string {
  const { max } = supportedKraftVersions;
  if (version < log.kraftVersion) return `cannot downgrade kraft.version from ${log.kraftVersion} to ${version}`;
  if (version > max) return `kraft.version ${version} is not supported: the maximum is ${max}`;
  if (version === log.kraftVersion) return [...log.voters.voters];
  const own: Voter = { ...local, endpoints: options.endpoints, kraftVersions: supportedKraftVersions };
  const voters: Voter[] = [];
  for (const voter of log.voters.voters) {
    const reported = voter.id === local.id ? own : role.voterUpdates.get(voter.id);
    if (reported === undefined || reported.kraftVersions.max < version) {
      return (
        `voter ${voter.id} has not reported support for kraft.version ${version}; check that it is running and up ` +
        'to date'
      );
    }
    voters.push(reported);
  }
  return voters;
}

/** Upgrades kraft.version from 0 to 1, provided that every voter has reported its directory ID (UpdateRaftVoter). */
export function upgradeKraftVersion(member: Member, role: Leader, version: number): void {
  const { log } = member;
  const voters = planKraftVersion(member, role, version);
  if (typeof voters === 'string' || version === log.kraftVersion) return;
  const at = log.endOffset;
  const voterSet = log.voters.voters.reduce((set, voter) => set.without(voter), log.voters);
  const next = voters.reduce((set, voter) => set.with(voter), voterSet);
  renameProgress(role, voters);
  appendControl(member, role, [
    { kind: 'kraftVersion', offset: at, version },
    { kind: 'voters', offset: at + 1, voters: next },
  ]);
}

/** Re-keys the progress of each voter from its node ID to its node ID and directory ID. */
function renameProgress(role: Leader, voters: readonly Voter[]): void {
  for (const voter of voters) {
    const unnamed = role.replicas.get(String(voter.id));
    if (unnamed === undefined) continue;
    role.replicas.delete(String(voter.id));
    const key = { id: voter.id, directoryId: voter.directoryId };
    role.replicas.set(replicaName(key), { ...unnamed, key });
  }
}

/** Advances the pending voter change, and responds to its request when it completes or times out. */
export function pollVoterChange(member: Member, role: Leader): void {
  const change = role.voterChange;
  if (change === undefined) return;
  if (change.offset !== undefined) {
    if (member.log.highWatermark > change.offset) finish(member, role, change);
    else if (member.now >= change.deadline) {
      finish(
        member,
        role,
        change,
        timedOut('timed out waiting for the voter change to be committed; it may still take effect'),
      );
    }
    return;
  }
  if (change.kraftVersions !== undefined) tryAdd(member, role, { ...change, kraftVersions: change.kraftVersions });
  if (role.voterChange === undefined || role.voterChange.offset !== undefined) return;
  if (member.now >= change.deadline) {
    const detail =
      change.kraftVersions === undefined
        ? 'timed out waiting for an ApiVersions response from the new voter'
        : 'timed out waiting for the new voter to catch up; check that it is running and fetching from this leader';
    finish(member, role, change, timedOut(detail));
    return;
  }
  const to = addressOn(member.options.listenerName, { id: change.voter.id, endpoints: change.endpoints });
  if (change.kraftVersions === undefined && to !== undefined) member.send(to, { kind: 'apiVersions' });
}

export function onApiVersionsResponse(member: Member, call: InFlightRequest, response: ApiVersionsResponse): void {
  const { role } = member;
  if (role.role !== 'leader') return;
  const change = role.voterChange;
  if (change === undefined || change.offset !== undefined || call.to.nodeId !== change.voter.id) return;
  if (response.error !== ErrorCode.NONE) {
    finish(
      member,
      role,
      change,
      invalid(`the ApiVersions request to the new voter failed with error code ${response.error}`),
    );
    return;
  }
  change.kraftVersions = response.kraftVersions;
  pollVoterChange(member, role);
}

/** Appends the new voter set if the new voter has caught up. The leader calls this again after each fetch. */
function tryAdd(member: Member, role: Leader, change: VoterChange & { readonly kraftVersions: VersionRange }): void {
  const { voter, endpoints, kraftVersions } = change;
  const pending = role.voterChange;
  if (pending === undefined) return;
  const rejection = rejectVersions(member, kraftVersions) ?? rejectChange(member, role, pending);
  if (rejection !== undefined) return finish(member, role, pending, rejection);
  if (!isCaughtUp(member, role, voter)) return;
  pending.offset = appendVoters(member, role, member.log.voters.with({ ...voter, endpoints, kraftVersions }));
  addProgress(role, voter);
  if (!change.ackWhenCommitted) finish(member, role, pending);
}

function finish(member: Member, role: Leader, change: VoterChange, rejection?: Rejection): void {
  role.voterChange = undefined;
  respond(member, change.token, change.kind, rejection);
}

function appendVoters(member: Member, role: Leader, voters: VoterSet): number {
  const offset = member.log.endOffset;
  member.logMessage('info', 'changing the voter set', { voters: voters.voters.map(replicaName).join(' ') });
  appendControl(member, role, [{ kind: 'voters', offset, voters }]);
  role.beginQuorumDeadline = member.now;
  // Give the new majority a full check-quorum period to fetch.
  role.checkQuorumDeadline = member.now + member.config.fetchTimeoutMs * checkQuorumFactor;
  return offset;
}

function rejectChange(member: Member, role: Leader, own?: VoterChange): Rejection {
  const { log } = member;
  if (!isHighWatermarkKnown(member, role))
    return timedOut('the leader has not yet committed a record in its epoch; retry later');
  if (log.kraftVersion < 1) {
    const detail = `changing the voter set requires kraft.version 1, but the current level is ${log.kraftVersion}`;
    return { error: ErrorCode.UNSUPPORTED_VERSION, detail };
  }
  const pending = log.voterSets.latest.offset >= log.highWatermark;
  if (pending || (role.voterChange !== undefined && role.voterChange !== own)) {
    return timedOut('another voter change is in progress');
  }
  return undefined;
}

function rejectVersions({ log }: Member, { min, max }: { min: number; max: number }): Rejection {
  if (min <= log.kraftVersion && log.kraftVersion <= max) return undefined;
  return invalid(`the voter supports kraft.version ${min} to ${max}, but the current level is ${log.kraftVersion}`);
}

function timedOut(detail: string): Rejection {
  return { error: ErrorCode.REQUEST_TIMED_OUT, detail };
}

function invalid(detail: string): Rejection {
  return { error: ErrorCode.INVALID_REQUEST, detail };
}

function rejectAsNoLeader(member: Member, token: number, kind: ChangeKind): void {
  respond(member, token, kind, {
    error: ErrorCode.NOT_LEADER_OR_FOLLOWER,
    detail: 'this node is not the quorum leader',
  });
}

function respond(member: Member, token: number, kind: ChangeKind, rejection?: Rejection): void {
  member.respond(token, { ...member.leaderInfo(rejection?.error), kind, detail: rejection?.detail });
}

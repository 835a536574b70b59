/** Drives the RaftCore of node 1. The test plays the disk and the other nodes, and reads the effects as trace lines. */
import { must, zeroUuid } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import type { QuorumState, RaftEffect, RaftInput } from '../core/events.ts';
import type { ControlRecord, LogBatch } from '../core/log-batch.ts';
import type { InitialLog } from '../core/log-view.ts';
import type { CoreConfig } from '../core/member.ts';
import type {
  FetchRequest,
  FetchResponse,
  LeaderInfo,
  SentRequest,
  SentResponse,
  ServedRequest,
  VoteRequest,
  VoteResponse,
} from '../core/messages.ts';
import { RaftCore } from '../core/raft-core.ts';
import type { Endpoint, ReplicaKey } from '../core/voters/replica-key.ts';
import type { RoleName } from '../core/states.ts';
import { supportedKraftVersions, VoterSet } from '../core/voters/voter-set.ts';
import { defaultRaftConfig } from '../raft-config.ts';
import { describeEffect } from './trace-lines.ts';

export const keyOf = (id: number): ReplicaKey => ({ id, directoryId: `disk-${id}` });
export const endpointsOf = (id: number): Endpoint[] => [{ name: 'CONTROLLER', host: `n${id}`, port: 9093 }];

export function votersOf(ids: readonly number[], key: Partial<ReplicaKey> = {}): VoterSet {
  return new VoterSet(
    ids.map((id) => ({ ...keyOf(id), ...key, endpoints: endpointsOf(id), kraftVersions: supportedKraftVersions })),
  );
}

/** Returns a batch of one record. */
export function batchAt(offset: number, epoch: number, controls: readonly ControlRecord[] = []): LogBatch {
  return {
    baseOffset: offset,
    lastOffset: offset,
    epoch,
    controls,
    payload: { kind: 'values', values: [Buffer.from('x')] },
  };
}

/** The log of three voters, with offsets 0 to 4 in epoch 1 and offsets 5 to 9 in epoch 3. */
export const tenRecords: InitialLog = {
  startOffset: 0,
  endOffset: 10,
  committedOffset: 0,
  baseEpoch: 0,
  epochs: [
    { epoch: 1, startOffset: 0 },
    { epoch: 3, startOffset: 5 },
  ],
  snapshots: [],
  voterSets: [{ offset: 2, value: votersOf([1, 2, 3]) }],
  kraftVersions: [{ offset: 1, value: 1 }],
};

export interface ScriptedOptions {
  readonly voters?: readonly number[];
  /** Uses kraft.version 0, at which voters have no directory IDs. */
  readonly isStatic?: boolean;
  readonly canBeVoter?: boolean;
  readonly log?: Partial<InitialLog>;
  readonly state?: Partial<QuorumState>;
  readonly config?: Partial<CoreConfig>;
}

/** Returns a member that has the role in epoch 5. A follower follows node 2. A leader's epoch starts at offset 10. */
export function memberIn(role: RoleName, options: ScriptedOptions = {}): ScriptedMember {
  const leaderId = leaderIdOf(role);
  const leaderEpoch = role === 'candidate' || role === 'leader' ? 4 : 5;
  const member = new ScriptedMember({ ...options, state: { leaderId, leaderEpoch, ...options.state } });
  if (member.role !== role) member.wait(1);
  while (member.role !== role) {
    const round = member.role;
    for (let voter = 2; member.role === round; voter++) member.receiveVote(voter);
  }
  return member;
}

function leaderIdOf(role: string): number {
  if (role === 'follower') return 2;
  return role === 'resigned' ? 1 : -1;
}

export class ScriptedMember {
  readonly core: RaftCore;
  readonly #options: ScriptedOptions;
  readonly #correlations = new Map<string, number>();
  #persisted: QuorumState;
  #now = 10_000;

  constructor(options: ScriptedOptions) {
    const { voters = [1, 2, 3], isStatic = false, canBeVoter = true, log, state, config } = options;
    const quorum = isStatic
      ? { voterSets: [{ offset: -1, value: votersOf(voters, { directoryId: zeroUuid }) }], kraftVersions: [] }
      : { voterSets: [{ offset: 2, value: votersOf(voters) }] };
    this.#options = options;
    this.#persisted = { leaderId: -1, leaderEpoch: 5, voted: undefined, isAuthoritative: false, ...state };
    this.core = new RaftCore({
      local: keyOf(1),
      listenerName: 'CONTROLLER',
      endpoints: endpointsOf(1),
      canBeVoter,
      bootstrapServers: [],
      quorumState: this.#persisted,
      log: { ...tenRecords, ...quorum, ...log },
      config: { ...defaultRaftConfig, ...config },
      seed: 1,
    });
    this.step({ kind: 'started' });
  }

  get role(): RoleName {
    return this.core.role.role;
  }

  /** The quorum state that survives a crash. */
  get persisted(): QuorumState {
    return this.#persisted;
  }

  /** Returns a new member with the persisted quorum state and the initial log. */
  restarted(): ScriptedMember {
    return new ScriptedMember({ ...this.#options, state: this.#persisted });
  }

  step(input: RaftInput): string {
    const effects: RaftEffect[] = [];
    this.core.step(input, this.#now, effects);
    return this.#run(effects);
  }

  propose(epoch = this.core.role.epoch): string {
    const effects: RaftEffect[] = [];
    this.core.propose({ values: [Buffer.from('x')], epoch }, this.#now, effects);
    return this.#run(effects);
  }

  wait(ms: number): string {
    this.#now += ms;
    return this.step({ kind: 'tick' });
  }

  sync(endOffset = this.core.log.endOffset): string {
    return this.step({ kind: 'appended', endOffset });
  }

  serve(request: ServedRequest): string {
    return this.step({ kind: 'requestReceived', token: 0, request });
  }

  /** By default, the candidate runs in epoch 5 and its log is `tenRecords`. */
  serveVote(candidate: number, request: Partial<VoteRequest> = {}): string {
    const defaults = { epoch: 5, voter: keyOf(1), lastEpoch: 3, lastOffset: 10, preVote: false };
    return this.serve({ kind: 'vote', candidate: keyOf(candidate), ...defaults, ...request });
  }

  /** By default, the replica's log matches this member's, and the request does not wait. */
  serveFetch(replica: number, fetchOffset: number, request: Partial<FetchRequest> = {}): string {
    const { role, log } = this.core;
    const epochs = { currentLeaderEpoch: role.epoch, lastFetchedEpoch: log.epochs.epochAt(fetchOffset - 1) };
    const defaults = { ...epochs, maxBytes: 1000, maxWaitMs: 0, highWatermark: log.highWatermark };
    return this.serve({ kind: 'fetch', replica: keyOf(replica), fetchOffset, ...defaults, ...request });
  }

  /** Responds to the latest request of that kind to the peer. Throws if there was none. */
  receive(peer: number, response: SentResponse): string {
    return this.step({ kind: 'responseReceived', correlation: this.correlationOf(response.kind, peer), response });
  }

  receiveVote(voter: number, response: Partial<VoteResponse> = {}): string {
    return this.receive(voter, { kind: 'vote', ...this.leaderInfo(-1), granted: true, ...response });
  }

  /** Delivers a Fetch response from node 2. */
  receiveFetch(response: Partial<FetchResponse> = {}): string {
    const empty = { highWatermark: -1, logStartOffset: 0, diverging: undefined, snapshotId: undefined, batches: [] };
    return this.receive(2, { kind: 'fetch', ...this.leaderInfo(2), ...empty, ...response });
  }

  failRequest(kind: SentRequest['kind'], peer: number): string {
    return this.step({ kind: 'requestFailed', correlation: this.correlationOf(kind, peer), detail: 'disconnected' });
  }

  correlationOf(kind: SentRequest['kind'], peer: number): number {
    return must(this.#correlations.get(`${kind} ${peer}`), `no ${kind} request was sent to node ${peer}`);
  }

  leaderInfo(leaderId: number): LeaderInfo {
    return { error: ErrorCode.NONE, leaderId, leaderEpoch: this.core.role.epoch, leader: undefined };
  }

  #run(effects: readonly RaftEffect[]): string {
    for (const effect of effects) {
      if (effect.kind === 'persistQuorumState') this.#persisted = effect.state;
      if (effect.kind === 'send')
        this.#correlations.set(`${effect.request.kind} ${effect.to.nodeId}`, effect.correlation);
    }
    return effects
      .filter(({ kind }) => kind !== 'log')
      .map(describeEffect)
      .join(', ');
  }
}

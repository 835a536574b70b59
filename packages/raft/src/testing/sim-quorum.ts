/**
 * Simulates a quorum of pure Raft cores in virtual time, without promises, timers or real disks. Messages are lost,
 * delayed, reordered and duplicated, syncs take time, and crashed members lose unsynced data. The invariants are
 * checked after every step, and the seed determines the whole run.
 */
import { assert, DeadlineQueue, must, SeededRandom } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import type { RaftEffect, RaftInput } from '../core/events.ts';
import type { LogBatch } from '../core/log-batch.ts';
import { noQuorumState, type CoreConfig } from '../core/member.ts';
import type { OutboundResponse, SentResponse, ServedRequest } from '../core/messages.ts';
import type { PeerAddress } from '../core/voters/replica-key.ts';
import { staticVoter, VoterSet, type Voter } from '../core/voters/voter-set.ts';
import type { Invariant } from './invariants.ts';
import { directoryIdOf, SimMember, type SimSnapshot } from './sim-member.ts';
import { describeEffect } from './trace-lines.ts';

export interface SimNetwork {
  /** The number of messages lost per thousand. */
  lostPerMille: number;
  duplicatedPerMille: number;
  minDelayMs: number;
  maxDelayMs: number;
  /** The maximum duration of a sync. */
  maxSyncMs: number;
}

/** A deliberate bug in a simulated member's I/O handling, used to test that the invariant checkers detect it. */
export type SimMutation =
  /** The quorum state is not persisted, so a restart loses the vote. */
  | 'votesNotPersisted'
  /** Appends are reported as durable before they are synced. */
  | 'syncsNotAwaited'
  /** A follower keeps the records that diverge from the leader's log. */
  | 'truncationSkipped'
  /** A static voter whose disk was replaced votes without first catching up. */
  | 'freshVotersVote';

export interface SimClusterOptions {
  readonly seed: number;
  readonly members: number;
  /** The number of initial voters. They are the members with the lowest IDs. */
  readonly voters: number;
  /** True for a static quorum (`controller.quorum.voters`, kraft.version 0), whose directory IDs are unknown. */
  readonly isStatic?: boolean;
  readonly config: CoreConfig;
  readonly invariants: readonly Invariant[];
  readonly network?: Partial<SimNetwork>;
  readonly mutation?: SimMutation | undefined;
  readonly trace?: (line: string) => void;
}

interface PendingRequest {
  readonly from: SimMember;
  readonly to: SimMember;
  readonly incarnation: number;
  readonly correlation: number;
}

export class SimQuorum {
  readonly random: SeededRandom;
  readonly members: SimMember[];
  readonly network: SimNetwork;
  /** The directed links, written as `from>to`, that drop all messages. */
  readonly blockedLinks = new Set<string>();
  readonly isStatic: boolean;
  now = 0;
  steps = 0;
  readonly #options: SimClusterOptions;
  readonly #events = new DeadlineQueue<() => void>();
  /** Every snapshot ever written, so that a completed transfer can be installed after the leader has deleted it. */
  readonly #written = new Map<string, SimSnapshot>();
  readonly #inFlight = new Map<number, PendingRequest>();
  readonly #callbacks = new Map<number, (response: OutboundResponse) => void>();
  #nextToken = 1;
  #nextValue = 1;

  constructor(options: SimClusterOptions) {
    this.#options = options;
    this.random = new SeededRandom(options.seed);
    const defaults = { lostPerMille: 0, duplicatedPerMille: 0, minDelayMs: 1, maxDelayMs: 1, maxSyncMs: 1 };
    this.network = { ...defaults, ...options.network };
    const ids = Array.from({ length: options.members }, (_, i) => i + 1);
    const { isStatic = false } = options;
    this.isStatic = isStatic;
    const configured = ids.slice(0, options.voters);
    const voters = new VoterSet(configured.map((id) => (isStatic ? staticSimVoter(id) : simVoter(id))));
    const kraftVersion = isStatic ? 0 : 1;
    const bootstrapServers = ids.map((id) => ({ nodeId: -1 - id, host: `n${id}`, port: 9093 }));
    const { config } = options;
    this.members = ids.map(
      (id) => new SimMember({ id, directoryId: directoryIdOf(id), config, bootstrapServers, voters, kraftVersion }),
    );
  }

  member(id: number): SimMember {
    return must(this.members[id - 1], `unknown member ${id}`);
  }

  start(id: number): void {
    const member = this.member(id);
    if (member.core !== undefined || this.now < member.startsAt) return;
    if (this.#options.mutation === 'freshVotersVote' && member.startsAt > 0) member.quorumState ??= noQuorumState;
    member.start(this.random.below(0x1_0000_0000));
    this.#trace(member, 'starts');
    this.step(member, { kind: 'started' });
  }

  crash(id: number): void {
    const member = this.member(id);
    if (member.core === undefined) return;
    const unsynced = member.batches.filter((batch) => batch.lastOffset >= member.syncedEnd).length;
    member.crash(this.random.below(unsynced + 1));
    this.#trace(member, `crashes, log ends at ${member.endOffset}`);
    this.#breakConnections(member);
  }

  /** Fails the requests that are in flight to a crashed member. The network can lose these notifications too. */
  #breakConnections(member: SimMember): void {
    for (const [token, { from, to, incarnation, correlation }] of this.#inFlight) {
      if (to !== member) continue;
      this.#inFlight.delete(token);
      this.#transmit(to, from, () => {
        if (from.incarnation === incarnation)
          this.step(from, { kind: 'requestFailed', correlation, detail: 'connection lost' });
      });
    }
  }

  /** Returns the leader with the highest epoch among the members that consider themselves leader. */
  leader(): SimMember | undefined {
    const leading = this.members.filter((member) => member.core?.role.role === 'leader');
    return leading.sort((a, b) => (b.core?.role.epoch ?? 0) - (a.core?.role.epoch ?? 0))[0];
  }

  propose(member: SimMember, value = `v${this.#nextValue++}`): LogBatch | undefined {
    const { core } = member;
    if (core === undefined || core.role.role !== 'leader') return undefined;
    const effects: RaftEffect[] = [];
    const batch = core.propose({ values: [Buffer.from(value)], epoch: core.role.epoch }, this.now, effects);
    this.#after(member, effects);
    return batch;
  }

  /** Sends a request from outside the quorum, as an admin tool does to change the voters. */
  request(
    member: SimMember,
    request: ServedRequest,
    onResponse: (response: OutboundResponse) => void = () => undefined,
  ): void {
    const token = this.#nextToken++;
    this.#callbacks.set(token, onResponse);
    this.step(member, { kind: 'requestReceived', token, request });
  }

  /** Makes a member snapshot its committed records. If `drop` is true, it also deletes the log before the snapshot. */
  snapshot(member: SimMember, drop: boolean): void {
    const { core } = member;
    if (core === undefined) return;
    const { highWatermark, voterSets, kraftVersions } = core.log;
    const last = member.batches.findLast((batch) => batch.lastOffset < highWatermark);
    if (last === undefined || last.lastOffset + 1 <= (member.snapshots.at(-1)?.id.offset ?? 0)) return;
    const id = { offset: last.lastOffset + 1, epoch: last.epoch };
    const voters = voterSets.before(id.offset).value;
    const snapshot = { id, voters, kraftVersion: kraftVersions.before(id.offset).value };
    this.#written.set(`${id.offset}-${id.epoch}`, snapshot);
    member.addSnapshot(snapshot);
    this.step(member, { kind: 'snapshotCreated', id });
    const startOffset = drop ? member.clean() : undefined;
    if (startOffset !== undefined) this.step(member, { kind: 'logCleaned', startOffset });
  }

  step(member: SimMember, input: RaftInput): void {
    if (member.core === undefined) return;
    const effects: RaftEffect[] = [];
    member.core.step(input, this.now, effects);
    this.#after(member, effects);
  }

  /** Runs the simulation until the given virtual time. */
  runUntil(time: number): void {
    for (;;) {
      const due = this.#nextDue();
      if (due.at > time) break;
      this.now = Math.max(this.now, due.at);
      due.run();
    }
    this.now = time;
  }

  /** Runs the simulation while `condition` holds. Returns false if it still holds after `limitMs`. */
  runWhile(condition: () => boolean, limitMs: number): boolean {
    const end = this.now + limitMs;
    while (condition()) {
      const due = this.#nextDue();
      if (due.at > end) return false;
      this.now = Math.max(this.now, due.at);
      due.run();
    }
    return true;
  }

  #nextDue(): { at: number; run: () => void } {
    let at = this.#events.nextDeadline();
    let run = (): void => must(this.#events.popDue(Infinity))();
    for (const member of this.members) {
      const deadline = member.core?.nextDeadline() ?? Infinity;
      if (deadline >= at) continue;
      at = deadline;
      run = () => this.step(member, { kind: 'tick' });
    }
    return { at, run };
  }

  #after(member: SimMember, effects: readonly RaftEffect[]): void {
    this.steps++;
    for (const effect of effects) this.#perform(member, effect);
    const views = this.members.flatMap(({ core, id, incarnation, batches, startOffset }) =>
      core === undefined ? [] : [{ name: `${id}`, incarnation, core, batches, startOffset }],
    );
    for (const invariant of this.#options.invariants) {
      const violation = invariant.check(views);
      assert(violation === undefined, () => `${invariant.name} (${invariant.source}): ${violation}`);
    }
  }

  #perform(member: SimMember, effect: RaftEffect): void {
    if (this.#options.trace !== undefined) this.#trace(member, describeEffect(effect));
    switch (effect.kind) {
      case 'persistQuorumState':
        member.quorumState = this.#options.mutation === 'votesNotPersisted' ? noQuorumState : effect.state;
        return;
      case 'saveLeaderHint':
        // The hints of every other epoch are lost, because safety must not depend on them.
        if (effect.state.leaderEpoch % 2 === 0 || this.#options.mutation === 'votesNotPersisted') return;
        member.quorumState = effect.state;
        return;
      case 'append':
        return this.#append(member, effect.batch);
      case 'truncate':
        if (this.#options.mutation !== 'truncationSkipped') member.truncate(effect.endOffset);
        return;
      case 'restartLog':
        return member.restartLog(effect.id);
      case 'send':
        return this.#send(member, effect);
      case 'respond':
        return this.#respond(member, effect.token, effect.response);
      case 'openSnapshotPart': {
        const position = member.partBytes.get(`${effect.id.offset}`) ?? 0;
        return this.#at(member, 0, () => this.step(member, { kind: 'snapshotPartOpened', id: effect.id, position }));
      }
      case 'writeSnapshotPart':
        member.partBytes.set(`${effect.id.offset}`, effect.position + effect.bytes.length);
        return;
      case 'discardSnapshotPart':
        member.partBytes.delete(`${effect.id.offset}`);
        return;
      case 'installSnapshot': {
        member.partBytes.delete(`${effect.id.offset}`);
        const snapshot = must(
          this.#written.get(`${effect.id.offset}-${effect.id.epoch}`),
          'the installed snapshot was never written',
        );
        member.addSnapshot(snapshot);
        return this.#at(member, 1, () => this.step(member, { kind: 'snapshotInstalled', ...snapshot }));
      }
      case 'commit':
        member.committedOffset = effect.highWatermark;
        return;
      case 'stopOnConflict':
      case 'fail':
        throw new Error(`member ${member.id} failed: ${effect.detail}`);
      case 'finishShutdown':
        member.crash(member.batches.length);
        return;
      default:
    }
  }

  #append(member: SimMember, batch: LogBatch): void {
    member.batches.push(batch);
    const { truncations } = member;
    const endOffset = batch.lastOffset + 1;
    const isEarly = this.#options.mutation === 'syncsNotAwaited';
    this.#at(member, 0, () => {
      if (member.truncations === truncations) this.step(member, { kind: isEarly ? 'appended' : 'written', endOffset });
    });
    this.#at(member, this.#between(0, this.network.maxSyncMs), () => {
      if (member.truncations !== truncations) return;
      member.syncedEnd = Math.max(member.syncedEnd, endOffset);
      this.step(member, { kind: 'appended', endOffset: member.syncedEnd });
    });
  }

  #send(member: SimMember, { to, correlation, request }: Extract<RaftEffect, { kind: 'send' }>): void {
    const { incarnation } = member;
    if (request.kind === 'apiVersions') {
      const kraftVersions = { min: 0, max: 1 };
      return this.#reply(
        member,
        incarnation,
        correlation,
        { kind: 'apiVersions', error: ErrorCode.NONE, kraftVersions },
        to,
      );
    }
    const target = this.#target(to);
    this.#transmit(member, target, () => {
      if (target.core === undefined) {
        const rejected = { kind: 'requestFailed', correlation, detail: 'rejected' } as const;
        this.#at(member, 1, () => this.step(member, rejected), incarnation);
        return;
      }
      const token = this.#nextToken++;
      this.#inFlight.set(token, { from: member, to: target, incarnation, correlation });
      this.step(target, { kind: 'requestReceived', token, request });
    });
  }

  #respond(member: SimMember, token: number, response: OutboundResponse): void {
    this.#callbacks.get(token)?.(response);
    this.#callbacks.delete(token);
    const sent = this.#inFlight.get(token);
    if (sent === undefined) return;
    this.#inFlight.delete(token);
    const completed = this.#complete(member, response);
    if (completed === undefined) return;
    const address = { nodeId: member.id, host: `n${member.id}`, port: 9093 };
    this.#reply(sent.from, sent.incarnation, sent.correlation, completed, address);
  }

  #reply(to: SimMember, incarnation: number, correlation: number, response: SentResponse, from: PeerAddress): void {
    this.#transmit(this.#target(from), to, () => {
      if (to.incarnation === incarnation) this.step(to, { kind: 'responseReceived', correlation, response });
    });
  }

  /** Completes a response with the records or snapshot bytes that it refers to. */
  #complete(member: SimMember, response: OutboundResponse): SentResponse | undefined {
    if (response.kind === 'describeQuorum') return undefined;
    if (response.kind === 'fetch') {
      const { read, ...rest } = response;
      const batches = member.batches.filter(
        ({ baseOffset, lastOffset }) => read !== undefined && baseOffset >= read.offset && lastOffset < read.upTo,
      );
      return { ...rest, batches: batches.slice(0, 1 + this.random.below(5)) };
    }
    if (response.kind === 'fetchSnapshot') {
      const { maxBytes: _, ...rest } = response;
      return {
        ...rest,
        size: 3,
        bytes: Buffer.alloc(Math.min(1 + this.random.below(3), Math.max(0, 3 - rest.position))),
      };
    }
    return response;
  }

  #transmit(from: SimMember, to: SimMember, deliver: () => void): void {
    const copies = this.random.below(1000) < this.network.duplicatedPerMille ? 2 : 1;
    for (let i = 0; i < copies; i++) {
      if (this.random.below(1000) < this.network.lostPerMille) continue;
      const delay = this.#between(this.network.minDelayMs, this.network.maxDelayMs);
      this.#events.add(() => {
        if (!this.blockedLinks.has(`${from.id}>${to.id}`)) deliver();
      }, this.now + delay);
    }
  }

  #target({ host }: PeerAddress): SimMember {
    return this.member(Number(host.slice(1)));
  }

  /** Schedules `run` after a delay. It is skipped if the member crashes first. */
  #at(member: SimMember, delayMs: number, run: () => void, incarnation = member.incarnation): void {
    this.#events.add(() => {
      if (member.incarnation === incarnation) run();
    }, this.now + delayMs);
  }

  #between(min: number, max: number): number {
    return min + this.random.below(max - min + 1);
  }

  #trace(member: SimMember, line: string): void {
    this.#options.trace?.(`${String(Math.round(this.now)).padStart(5)} ${member.id}: ${line}`);
  }
}

function staticSimVoter(id: number): Voter {
  return staticVoter({ id, host: `n${id}`, port: 9093 }, 'CONTROLLER');
}

function simVoter(id: number): Voter {
  const endpoints = [{ name: 'CONTROLLER', host: `n${id}`, port: 9093 }];
  return { id, directoryId: directoryIdOf(id), endpoints, kraftVersions: { min: 0, max: 1 } };
}

/**
 * The immutable voter set, and the history of voter sets in the log (KIP-853).
 *
 * A voter set takes effect when its record is appended, even before it is committed, and is reverted if the record is
 * truncated. Voters are added or removed one at a time so that the old and new majorities overlap (Raft dissertation
 * 4.1).
 */
import { assert, zeroUuid, type Uuid } from '@tidelog/base';
import {
  addressOn,
  mayBeReplica,
  sameReplica,
  type Endpoint,
  type PeerAddress,
  type ReplicaKey,
} from './replica-key.ts';

export interface VersionRange {
  readonly min: number;
  readonly max: number;
}

/** The kraft.version levels that this implementation supports. */
export const supportedKraftVersions: VersionRange = { min: 0, max: 1 };

export interface Voter extends ReplicaKey {
  readonly endpoints: readonly Endpoint[];
  readonly kraftVersions: VersionRange;
}

export class VoterSet {
  static readonly none: VoterSet = new VoterSet([]);

  readonly voters: readonly Voter[];

  constructor(voters: readonly Voter[]) {
    assert(
      new Set(voters.map((voter) => voter.id)).size === voters.length,
      'the voter set contains duplicate node IDs',
    );
    this.voters = [...voters].sort((a, b) => a.id - b.id);
  }

  get size(): number {
    return this.voters.length;
  }

  /** The number of voters that form a majority. */
  get majority(): number {
    return Math.floor(this.voters.length / 2) + 1;
  }

  get(id: number): Voter | undefined {
    return this.voters.find((voter) => voter.id === id);
  }

  /** Returns true if the replica is a voter. A voter with an unknown directory ID matches any directory. */
  has(replica: ReplicaKey): boolean {
    const voter = this.get(replica.id);
    return voter !== undefined && (voter.directoryId === zeroUuid || voter.directoryId === replica.directoryId);
  }

  /** Returns true if the voter set has a directory ID for this voter. */
  isDirectoryKnown(id: number): boolean {
    return (this.get(id)?.directoryId ?? zeroUuid) !== zeroUuid;
  }

  isOnly(replica: ReplicaKey): boolean {
    return this.size === 1 && this.has(replica);
  }

  addressOf(id: number, listenerName: string): PeerAddress | undefined {
    const voter = this.get(id);
    return voter && addressOn(listenerName, voter);
  }

  with(voter: Voter): VoterSet {
    return new VoterSet([...this.voters.filter((other) => other.id !== voter.id), voter]);
  }

  without(replica: ReplicaKey): VoterSet {
    return new VoterSet(this.voters.filter((voter) => !mayBeReplica(voter, replica)));
  }
}

export function sameVoter(a: Voter, b: Voter | undefined): boolean {
  return (
    b !== undefined &&
    sameReplica(a, b) &&
    a.kraftVersions.min === b.kraftVersions.min &&
    a.kraftVersions.max === b.kraftVersions.max &&
    a.endpoints.length === b.endpoints.length &&
    a.endpoints.every((endpoint, i) => {
      const other = b.endpoints[i];
      return endpoint.name === other?.name && endpoint.host === other.host && endpoint.port === other.port;
    })
  );
}

export interface At<T> {
  readonly offset: number;
  readonly value: T;
}

/**
 * The history of a value that is set by log records, such as the voter set. The initial value comes from the
 * configuration or a snapshot and is never removed by truncation.
 */
export class History<T> {
  #initial: At<T>;
  #later: At<T>[] = [];

  /** `initial.offset` is -1 if the value comes from neither the log nor a snapshot. */
  constructor(initial: At<T>) {
    this.#initial = initial;
  }

  get latest(): At<T> {
    return this.#later.at(-1) ?? this.#initial;
  }

  /** Returns the value in effect after applying all records before `offset`. */
  before(offset: number): At<T> {
    return this.#later.findLast((at) => at.offset < offset) ?? this.#initial;
  }

  append(at: At<T>): void {
    assert(
      at.offset > this.latest.offset,
      () => `offset ${at.offset} must be greater than the latest offset ${this.latest.offset} in the history`,
    );
    this.#later.push(at);
  }

  truncateFromEnd(endOffset: number): void {
    this.#later = this.#later.filter((at) => at.offset < endOffset);
  }

  /** Discards the values that were superseded before `startOffset`. */
  truncateFromStart(startOffset: number): void {
    const kept = this.before(startOffset);
    this.#later = this.#later.filter((at) => at.offset >= startOffset);
    this.#initial = kept;
  }
}

/** Creates a voter from an entry of `controller.quorum.voters`, whose address belongs to the given listener. */
export function staticVoter(
  { id, host, port }: { id: number; host: string; port: number },
  listenerName: string,
): Voter {
  const directoryId: Uuid = zeroUuid;
  return { id, directoryId, endpoints: [{ name: listenerName, host, port }], kraftVersions: { min: 0, max: 0 } };
}

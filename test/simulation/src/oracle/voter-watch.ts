/**
 * Checks the invariants of the quorum (KIP-853, Raft dissertation chapter 4) against each node's Raft state:
 *
 *  - Voter sets: all nodes agree on the committed voter sets, and consecutive sets differ by one voter, so that their
 *    majorities overlap. A leader has at most one uncommitted voter set.
 *  - Majority commit: a committed offset is on stable storage on a majority of the current voters.
 */
import type { RaftNode } from '@tidelog/raft';
import { voterChangeSafety } from '@tidelog/raft/testing';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import { voterName } from '../cluster/voters.ts';
import { Violation } from '../violation.ts';

type Core = NonNullable<ReturnType<RaftNode['inspect']>>;

interface Committed {
  /** The metadata log offset at which this voter set took effect. */
  readonly offset: number;
  readonly names: readonly string[];
}

export class VoterWatch {
  readonly #cluster: SimCluster;
  /** The committed voter sets, in offset order. */
  readonly #history: Committed[] = [];
  readonly #changeSafety = voterChangeSafety();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  /**
   * Checks the node's voter sets after every commit. Polling could miss a voter set, because the log discards it once
   * it is superseded.
   */
  onUp(node: SimNode): void {
    if (this.#cluster.settings.quorum === 'static') return;
    node.node?.raft.subscribe({
      onCommitted: () => this.#checkNode(node),
      onSnapshot: () => undefined,
      onLeaderChange: () => undefined,
    });
  }

  poll(): void {
    for (const node of this.#cluster.allNodes) this.#checkNode(node);
  }

  #checkNode(node: SimNode): void {
    const core = node.node?.raft.inspect();
    if (core === undefined) return;
    this.#checkHistory(node, core);
    const { role } = core.role;
    if (role === 'leader') this.#checkChange(node, core);
    // Also check a resigned leader, because a leader that is removed from the voters commits its own removal and then
    // resigns.
    if (role === 'leader' || role === 'resigned') this.#checkCommit(node, core.log);
  }

  #checkHistory(node: SimNode, { log }: Core): void {
    const found: Committed[] = [];
    let { offset, value } = log.voterSets.before(log.highWatermark);
    // Before kraft.version 1, the voters come from the configuration and have no directory IDs.
    while (offset >= 0 && value.voters.every(({ id }) => value.isDirectoryKnown(id))) {
      found.push({ offset, names: value.voters.map(voterName) });
      const before = log.voterSets.before(offset);
      if (before.offset >= offset) break;
      ({ offset, value } = before);
    }
    // Record the oldest first, because a new leader may commit two changes at once.
    for (const committed of found.reverse()) this.#record(node, committed);
  }

  #record(node: SimNode, found: Committed): void {
    const at = this.#history.findIndex(({ offset }) => offset >= found.offset);
    const index = at < 0 ? this.#history.length : at;
    const known = this.#history[index];
    if (known?.offset === found.offset) {
      if (known.names.join() !== found.names.join()) {
        this.#fail(`node ${node.id} committed ${describe(found)}, which conflicts with ${describe(known)}`);
      }
      return;
    }
    for (const neighbor of [this.#history[index - 1], known]) {
      if (neighbor === undefined || difference(neighbor, found) <= 1) continue;
      this.#fail(`node ${node.id} committed ${describe(found)}, more than one change from ${describe(neighbor)}`);
    }
    this.#history.splice(index, 0, found);
  }

  #checkChange(node: SimNode, core: Core): void {
    const view = {
      name: `node ${node.id}`,
      incarnation: node.incarnation,
      core,
      batches: [],
      startOffset: core.log.startOffset,
    };
    const unsafe = this.#changeSafety.check([view]);
    if (unsafe !== undefined) this.#fail(unsafe);
  }

  #checkCommit(node: SimNode, { voterSets, highWatermark }: Core['log']): void {
    // Check only offsets after the latest voter change. Earlier offsets may have been committed by a majority of a
    // previous voter set.
    if (highWatermark <= voterSets.latest.offset) return;
    const voters = voterSets.latest.value;
    const running = voters.voters.flatMap(({ id, directoryId }) => {
      const member = this.#cluster.allNodes.find((one) => one.id === id);
      const log = member?.node?.raft.inspect()?.log;
      if (member === undefined || log === undefined) return [];
      if (voters.isDirectoryKnown(id) && member.directoryId !== directoryId) return [];
      return { member, syncedOffset: log.syncedOffset };
    });
    const behind = running.filter(({ syncedOffset }) => syncedOffset < highWatermark);
    if (running.length - behind.length >= voters.majority) return;
    // A voter that is down or has a new disk cannot be inspected, and is assumed to have synced the offset.
    const lacking = behind
      .filter(({ member }) => voters.isDirectoryKnown(member.id) || !member.isFreshVoter)
      .map(({ member, syncedOffset }) => `${member.id} has synced up to ${syncedOffset}`);
    if (lacking.length <= voters.size - voters.majority) return this.#cluster.exempt('commit by an uninspected voter');
    const reported = `node ${node.id} has high watermark ${highWatermark}`;
    const detail = `${reported}, but among ${voters.size} voters, ${lacking.join(', ')}`;
    this.#cluster.fail(new Violation('committed by a majority', detail));
  }

  #fail(message: string): void {
    this.#cluster.fail(new Violation('voter sets', message));
  }
}

function describe({ offset, names }: Committed): string {
  return `${names.join(' ')} at ${offset}`;
}

/** Returns the number of voters that are in only one of the two sets. */
function difference(one: Committed, other: Committed): number {
  const only = (from: Committed, to: Committed): number => from.names.filter((name) => !to.names.includes(name)).length;
  return only(one, other) + only(other, one);
}

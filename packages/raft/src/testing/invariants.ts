/**
 * The safety properties that simulations check across the whole quorum after every step. Each cites its source.
 */
import type { LogBatch } from '../core/log-batch.ts';
import type { RaftCore } from '../core/raft-core.ts';
import { mayBeReplica } from '../core/voters/replica-key.ts';
import type { VoterSet } from '../core/voters/voter-set.ts';

interface MemberView {
  readonly name: string;
  /** Incremented on every crash. */
  readonly incarnation: number;
  readonly core: Pick<RaftCore, 'role' | 'log' | 'leaderId'>;
  /** The batches in the member's log, starting at `startOffset`. */
  readonly batches: readonly LogBatch[];
  readonly startOffset: number;
}

export interface Invariant {
  readonly name: string;
  /** The section of the Raft paper or dissertation, or the KIP, that states the invariant. */
  readonly source: string;
  /** Checks the running members and returns a description of the violation, if any. Keeps state between calls. */
  check(members: readonly MemberView[]): string | undefined;
}

/** Returns a batch's content as a string for comparison. */
function contentOf({ payload, controls }: LogBatch): string {
  if (payload.kind === 'values') return payload.values.map((value) => value.toString('base64')).join(',');
  if (payload.kind === 'encoded') return payload.bytes.toBuffer().toString('base64');
  return controls.map((control) => JSON.stringify(control)).join(',');
}

/** Creates the checkers of all Raft invariants. They are stateful, so each simulation run needs its own. */
export function raftInvariants(): Invariant[] {
  return [
    electionSafety(),
    leaderAppendOnly(),
    logMatching(),
    leaderCompleteness(),
    stateMachineSafety(),
    highWatermarkMonotonic(),
    voterChangeSafety(),
  ];
}

/** Election safety: at most one leader is elected in an epoch (Raft, figure 3 and section 5.2). */
function electionSafety(): Invariant {
  const leaders = new Map<number, string>();
  return {
    name: 'election safety',
    source: 'Raft 5.2',
    check(members) {
      for (const { name, core } of members) {
        const { role, epoch } = core.role;
        if (role !== 'leader') continue;
        const known = leaders.get(epoch);
        if (known !== undefined && known !== name) return `${known} and ${name} are both leaders of epoch ${epoch}`;
        leaders.set(epoch, name);
      }
      return undefined;
    },
  };
}

/** Leader append-only: a leader never overwrites or deletes records in its log (Raft, figure 3 and section 5.3). */
function leaderAppendOnly(): Invariant {
  const seen = new Map<string, { endOffset: number; last: LogBatch | undefined }>();
  return {
    name: 'leader append-only',
    source: 'Raft 5.3',
    check(members) {
      for (const { name, incarnation, core, batches } of members) {
        if (core.role.role !== 'leader') continue;
        const key = `${name}/${incarnation}/${core.role.epoch}`;
        const before = seen.get(key);
        const { endOffset, startOffset } = core.log;
        const last = batches.at(-1);
        if (before !== undefined) {
          if (endOffset < before.endOffset)
            return `leader ${name} truncated its log from offset ${before.endOffset} to ${endOffset}`;
          const kept = before.last;
          const dropped = kept !== undefined && kept.lastOffset >= startOffset && !holds(batches, kept);
          if (dropped) return `leader ${name} overwrote the batch at offset ${kept.baseOffset}`;
        }
        seen.set(key, { endOffset, last });
      }
      return undefined;
    },
  };
}

/** Searches backward, because the invariant is checked after every step and the batch is near the end of the log. */
function holds(batches: readonly LogBatch[], wanted: LogBatch): boolean {
  for (let i = batches.length - 1; i >= 0; i--) {
    const batch = batches[i];
    if (batch === wanted) return true;
    if (batch === undefined || batch.baseOffset < wanted.baseOffset) return false;
  }
  return false;
}

/**
 * Log matching: if two logs have a record with the same offset and epoch, they are identical up to that record (Raft,
 * figure 3 and section 5.3). The check is inductive: the offset and epoch of a batch must determine its content and the
 * epoch of the preceding batch.
 */
function logMatching(): Invariant {
  const known = new Map<string, string>();
  const checked = new Map<string, LogBatch>();
  return {
    name: 'log matching',
    source: 'Raft 5.3',
    check(members) {
      for (const { name, batches } of members) {
        const last = batches.at(-1);
        const until = checked.get(name);
        if (last === undefined || last === until) continue;
        for (let i = batches.length - 1; i >= 0; i--) {
          const batch = batches[i];
          if (batch === undefined || batch === until) break;
          const key = `${batch.baseOffset}@${batch.epoch}`;
          const before = batches[i - 1];
          // The first batch after a snapshot has no predecessor to compare.
          const link = before === undefined ? '' : String(before.epoch);
          const previous = known.get(key);
          const content = contentOf(batch);
          if (previous !== undefined) {
            const [otherLink = '', otherContent] = previous.split('|');
            if (otherContent !== content)
              return `batch ${key} on ${name} differs from the same batch on another member`;
            if (link !== '' && otherLink !== '' && otherLink !== link) {
              return `batch ${key} follows epoch ${link} on ${name} but epoch ${otherLink} on another member`;
            }
          }
          if (previous === undefined || link !== '') known.set(key, `${link}|${content}`);
        }
        checked.set(name, last);
      }
      return undefined;
    },
  };
}

/**
 * Leader completeness: a record that is committed in one epoch is in the log of the leader of every later epoch (Raft,
 * figure 3 and section 5.4).
 */
function leaderCompleteness(): Invariant {
  const committed = new CommittedLog();
  const checked = new Set<string>();
  return {
    name: 'leader completeness',
    source: 'Raft 5.4',
    check(members) {
      committed.observe(members);
      for (const { name, core } of members) {
        if (core.role.role !== 'leader') continue;
        const { epoch } = core.role;
        const key = `${name}@${epoch}`;
        if (checked.has(key)) continue;
        checked.add(key);
        const { startOffset, endOffset, epochs } = core.log;
        for (const [offset, batch] of committed.batches) {
          if (offset < startOffset || batch.epoch >= epoch) continue;
          if (offset >= endOffset || epochs.epochAt(offset) !== batch.epoch) {
            return (
              `${name} is the leader of epoch ${epoch} but lacks the batch committed at offset ${offset} in epoch ` +
              `${batch.epoch}`
            );
          }
        }
      }
      return undefined;
    },
  };
}

/**
 * State machine safety: no two members apply different records at the same offset (Raft, figure 3 and section 5.4.3).
 */
function stateMachineSafety(): Invariant {
  const committed = new CommittedLog();
  return {
    name: 'state machine safety',
    source: 'Raft 5.4.3',
    check: (members) => committed.observe(members),
  };
}

/** A member's high watermark never decreases between restarts and never exceeds its log end offset (KIP-595). */
function highWatermarkMonotonic(): Invariant {
  const seen = new Map<string, { incarnation: number; highWatermark: number }>();
  return {
    name: 'high watermark monotonic',
    source: 'KIP-595',
    check(members) {
      for (const { name, incarnation, core } of members) {
        const { highWatermark, endOffset } = core.log;
        const last = seen.get(name);
        const before = last?.incarnation === incarnation ? last.highWatermark : -1;
        if (highWatermark > endOffset)
          return `${name} has high watermark ${highWatermark}, beyond its log end offset ${endOffset}`;
        if (highWatermark === before) continue;
        if (highWatermark < before) return `the high watermark of ${name} decreased from ${before} to ${highWatermark}`;
        seen.set(name, { incarnation, highWatermark });
      }
      return undefined;
    },
  };
}

/**
 * Consecutive voter sets differ by at most one voter, and a leader has at most one uncommitted voter set (Raft
 * dissertation 4.1 and 4.3, KIP-853). This guarantees that any majority of one set overlaps any majority of the next.
 */
export function voterChangeSafety(): Invariant {
  return {
    name: 'voter change safety',
    source: 'Raft dissertation 4.1',
    check(members) {
      for (const { name, core } of members) {
        const { role } = core;
        if (role.role !== 'leader') continue;
        const { voterSets, highWatermark } = core.log;
        const { latest } = voterSets;
        if (latest.offset < role.epochStartOffset) continue;
        const before = voterSets.before(latest.offset);
        const changed = difference(before.value, latest.value) + difference(latest.value, before.value);
        if (before.offset >= 0 && changed > 1)
          return `${name} changed ${changed} voters at once at offset ${latest.offset}`;
        if (before.offset >= highWatermark && before.offset >= 0 && changed > 0) {
          return `${name} has two uncommitted voter sets, at offsets ${before.offset} and ${latest.offset}`;
        }
      }
      return undefined;
    },
  };
}

/**
 * Counts the voters of `a` that are not in `b`. A voter that gained a directory ID in a kraft.version upgrade counts as
 * the same voter.
 */
function difference(a: VoterSet, b: VoterSet): number {
  return a.voters.filter((voter) => !b.voters.some((other) => mayBeReplica(other, voter))).length;
}

interface CommittedBatchSummary {
  readonly epoch: number;
  readonly content: string;
}

/** The union of the batches that any member has reported as committed, keyed by base offset. */
class CommittedLog {
  readonly batches = new Map<number, CommittedBatchSummary>();
  readonly #seen = new Map<string, { incarnation: number; highWatermark: number }>();

  /** Records the batches committed since the last call. Returns a violation if two members committed different ones. */
  observe(members: readonly MemberView[]): string | undefined {
    for (const { name, incarnation, core, batches } of members) {
      const { highWatermark } = core.log;
      const seen = this.#seen.get(name);
      const from = seen?.incarnation === incarnation ? seen.highWatermark : 0;
      if (highWatermark <= from) continue;
      for (let i = batches.length - 1; i >= 0; i--) {
        const batch = batches[i];
        if (batch === undefined || batch.lastOffset < from) break;
        if (batch.lastOffset >= highWatermark) continue;
        const content = contentOf(batch);
        const known = this.batches.get(batch.baseOffset);
        if (known !== undefined && (known.epoch !== batch.epoch || known.content !== content)) {
          return (
            `${name} committed a conflicting batch at offset ${batch.baseOffset} (epoch ${batch.epoch}, ` +
            `previously epoch ${known.epoch})`
          );
        }
        this.batches.set(batch.baseOffset, { epoch: batch.epoch, content });
      }
      this.#seen.set(name, { incarnation, highWatermark });
    }
    return undefined;
  }
}

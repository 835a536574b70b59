/** The equivalent of Kafka's raft-metrics: leader, epoch, log offsets, commit latency and record rates. */
import type { Clock, Metrics, Millis } from '@tidelog/base';
import type { RaftNodeState } from './raft-options.ts';

/** The minimum length of a sample window. Rates cover the current window and the previous one. */
const windowMs: Millis = 30_000;

interface Sample {
  readonly at: Millis;
  readonly appended: number;
  readonly fetched: number;
}

export class RaftMetrics {
  readonly #clock: Clock;
  readonly #state: () => RaftNodeState;
  readonly #firstEndOffset: number;
  #appended = 0;
  /** The uncommitted batches that this node appended as the leader, with their append times. */
  #uncommitted: { readonly lastOffset: number; readonly at: Millis }[] = [];
  #commits = { count: 0, sumMs: 0, maxMs: 0, since: 0 };
  #samples: readonly [Sample, Sample];

  constructor(metrics: Metrics, clock: Clock, state: () => RaftNodeState) {
    this.#clock = clock;
    this.#state = state;
    this.#firstEndOffset = state().logEndOffset;
    const first = { at: clock.monotonic(), appended: 0, fetched: 0 };
    this.#samples = [first, first];
    const gauge = (name: string, help: string, read: (now: RaftNodeState) => number): void =>
      metrics.gaugeOf({ name: `kafka_server_raftmetrics_${name}`, help }, () => read(state()));
    gauge('current_leader', 'Node ID of the quorum leader, or -1 if unknown', ({ leaderId }) => leaderId);
    gauge(
      'current_vote',
      'Node ID that this node voted for in the current epoch, or -1 if it has not voted',
      ({ votedId }) => votedId,
    );
    gauge('current_epoch', 'Current quorum epoch on this node', ({ leaderEpoch }) => leaderEpoch);
    gauge('high_watermark', 'High watermark of the metadata log on this node', (now) => now.highWatermark);
    gauge('log_end_offset', 'End offset of the metadata log on this node', ({ logEndOffset }) => logEndOffset);
    gauge('number_of_voters', 'Number of voters in the current voter set', ({ voters }) => voters.length);
    gauge('commit_latency_avg', 'Average commit latency on the leader, in milliseconds', () => this.#commit().avgMs);
    gauge('commit_latency_max', 'Maximum commit latency on the leader, in milliseconds', () => this.#commit().maxMs);
    gauge('append_records_rate', 'Records per second appended by this node as the leader', () => this.#rates()[0]);
    gauge('fetch_records_rate', 'Records per second fetched from the leader', () => this.#rates()[1]);
    metrics.gaugeOf(
      { name: 'kafka_server_raftmetrics_current_state', help: 'Raft state of this node, as a label with value 1' },
      () => [[{ current_state: stateName(state()) }, 1]],
    );
  }

  onAppended({ baseOffset, lastOffset }: { readonly baseOffset: number; readonly lastOffset: number }): void {
    this.#appended += lastOffset - baseOffset + 1;
    this.#uncommitted.push({ lastOffset, at: this.#clock.monotonic() });
  }

  /** Records the commit latency of the batches that are now below the high watermark. */
  onProgress(highWatermark: number, isLeader: boolean): void {
    if (this.#uncommitted.length === 0) return;
    // After a loss of leadership, another leader commits or truncates these batches, so do not measure them.
    if (!isLeader) this.#uncommitted = [];
    const now = this.#clock.monotonic();
    const committed = this.#uncommitted.filter(({ lastOffset }) => lastOffset < highWatermark);
    if (committed.length === 0) return;
    if (now - this.#commits.since > windowMs) this.#commits = { count: 0, sumMs: 0, maxMs: 0, since: now };
    for (const { at } of committed) {
      this.#commits.count++;
      this.#commits.sumMs += now - at;
      this.#commits.maxMs = Math.max(this.#commits.maxMs, now - at);
    }
    this.#uncommitted = this.#uncommitted.slice(committed.length);
  }

  #commit(): { readonly avgMs: number; readonly maxMs: number } {
    const { count, sumMs, maxMs } = this.#commits;
    return { avgMs: count === 0 ? 0 : sumMs / count, maxMs };
  }

  /** Returns the append rate and the fetch rate, in records per second. */
  #rates(): readonly [number, number] {
    const at = this.#clock.monotonic();
    const fetched = Math.max(0, this.#state().logEndOffset - this.#firstEndOffset - this.#appended);
    const [before, last] = this.#samples;
    if (at - last.at >= windowMs) this.#samples = [last, { at, appended: this.#appended, fetched }];
    const seconds = Math.max(1, (at - before.at) / 1000);
    return [(this.#appended - before.appended) / seconds, Math.max(0, fetched - before.fetched) / seconds];
  }
}

function stateName({ role, isVoter }: RaftNodeState): string {
  return role === 'follower' && !isVoter ? 'observer' : role;
}

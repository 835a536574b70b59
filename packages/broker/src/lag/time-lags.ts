/**
 * Remembers the lag in time of each committed offset, so that a reader never waits for a disk or the bucket. Each round
 * of reads starts a background refresh, which requests the age of the first unread records from their leaders. Until
 * the next response, a lag grows with the clock. It can thus be too high for one round after the group has made
 * progress.
 */
import type { GroupOffsets } from '@tidelog/coordinator';
import type { Clock, Millis, TopicPartition, World } from '@tidelog/base';
import { NetworkError, type PeerConnections } from '@tidelog/net';
import { DescribeRecordAges, maxRecordAgesPerRequest, ProtocolError } from '@tidelog/protocol';
import type { RecordAges } from './describe-record-ages.ts';

export interface TimeLagsDeps {
  readonly world: World;
  readonly peers: PeerConnections;
  readonly nodeId: number;
  /** Serves the partitions that this broker leads. */
  readonly recordAges: RecordAges;
}

/** One group's committed offsets for one topic. */
type TopicOffsets = NonNullable<ReturnType<GroupOffsets['get']>>;

export interface CommittedPosition extends TopicPartition {
  readonly groupId: string;
  /** Identifies the group and the topic. The samples are freed together with it. */
  readonly offsets: TopicOffsets;
  readonly offset: number;
  readonly leader: number;
}

/** Called if a leader reports that the record at a position has been deleted. */
type OnLogStart = (position: CommittedPosition, logStartOffset: number) => void;

interface Sample {
  readonly offset: number;
  readonly ageMs: Millis;
  /** The monotonic time at which the first unread record had that age. */
  readonly takenAt: Millis;
}

/** After this time without a new sample, the lag is unknown. */
const maxSampleAgeMs: Millis = 30_000;
const requestTimeoutMs: Millis = 3000;

export class TimeLags {
  readonly #clock: Clock;
  readonly #deps: TimeLagsDeps;
  readonly #onLogStart: OnLogStart;
  readonly #samples = new WeakMap<TopicOffsets, Map<number, Sample>>();
  /** The leaders with a refresh in flight. */
  readonly #refreshing = new Set<number>();

  constructor(deps: TimeLagsDeps, onLogStart: OnLogStart) {
    this.#onLogStart = onLogStart;
    this.#clock = deps.world.clock;
    this.#deps = deps;
  }

  /** Returns the lag in time of a position that has unread records, or undefined if it is unknown. */
  get({ offsets, partition, offset }: CommittedPosition): Millis | undefined {
    const sample = this.#samples.get(offsets)?.get(partition);
    // After an offset reset, the first unread record can be much older than the sampled one.
    if (sample === undefined || offset < sample.offset) return undefined;
    const elapsedMs = this.#clock.monotonic() - sample.takenAt;
    return elapsedMs < maxSampleAgeMs ? sample.ageMs + elapsedMs : undefined;
  }

  /** Notes that the group has no lag now. This stands in for the age of the next record until its leader reports it. */
  onCaughtUp(position: CommittedPosition): void {
    this.#set(position, 0);
  }

  /** Requests new samples, except from the leaders that have not completed the previous refresh. */
  async refresh(lagging: readonly CommittedPosition[]): Promise<void> {
    const byLeader = Map.groupBy(lagging, ({ leader }) => leader);
    await Promise.all(Array.from(byLeader, ([leader, positions]) => this.#refreshFrom(leader, positions)));
  }

  async #refreshFrom(leader: number, positions: readonly CommittedPosition[]): Promise<void> {
    if (this.#refreshing.has(leader)) return;
    this.#refreshing.add(leader);
    // The oldest samples go first, so that a leader that runs out of time does not always skip the same positions.
    const takenAt = ({ offsets, partition }: CommittedPosition): Millis =>
      this.#samples.get(offsets)?.get(partition)?.takenAt ?? -1;
    const pending = positions.toSorted((a, b) => takenAt(a) - takenAt(b));
    try {
      while (pending.length > 0) {
        const records = pending.splice(0, maxRecordAgesPerRequest);
        const results = await this.#describe(leader, records);
        for (const [index, position] of records.entries()) {
          const { ageMs = -1, logStartOffset = -1 } = results[index] ?? {};
          if (logStartOffset >= 0) this.#onLogStart(position, logStartOffset);
          if (ageMs >= 0) this.#set(position, ageMs);
        }
      }
    } catch (error) {
      // The next round retries, and the samples expire if the leader stays unreachable.
      if (!(error instanceof NetworkError || error instanceof ProtocolError)) throw error;
    } finally {
      this.#refreshing.delete(leader);
    }
  }

  /** Sends no request to this broker, because it may not reach its own advertised address, as in a container. */
  async #describe(leader: number, records: CommittedPosition[]): ReturnType<RecordAges['describe']> {
    const { nodeId, peers, recordAges } = this.#deps;
    if (leader === nodeId) return await recordAges.describe(records);
    const options = { timeoutMs: requestTimeoutMs };
    return (await peers.to(leader, 'record-ages').send(DescribeRecordAges, { records }, options)).results;
  }

  #set({ offsets, partition, offset }: CommittedPosition, ageMs: Millis): void {
    let samples = this.#samples.get(offsets);
    if (samples === undefined) this.#samples.set(offsets, (samples = new Map()));
    samples.set(partition, { offset, ageMs, takenAt: this.#clock.monotonic() });
  }
}

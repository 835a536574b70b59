/** The spare disk space that followers report in their Fetch requests, which lets a leader reject writes early. */
import type { Millis, Uuid, World } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import type { Replica } from './replica.ts';

/** The free space above log.min.free.space, by log directory. A directory without a known limit is omitted. */
export type SpareSpace = readonly { readonly directoryId: Uuid; readonly bytes: number }[];

/** A follower reports only while it fetches from this broker, so a report can date from an earlier leadership. */
const maxReportAgeMs: Millis = 10_000;

export class FollowerSpace {
  readonly #clock: World['clock'];
  readonly #image: () => MetadataImage;
  readonly #byBroker = new Map<number, { readonly space: SpareSpace; readonly at: Millis }>();

  constructor(clock: World['clock'], image: () => MetadataImage) {
    this.#clock = clock;
    this.#image = image;
  }

  onReported(brokerId: number, space: SpareSpace): void {
    const broker = this.#image().cluster.broker(brokerId);
    if (broker === undefined) return;
    this.#byBroker.set(brokerId, { space: space.slice(0, broker.logDirs.length), at: this.#clock.monotonic() });
  }

  /** Returns how many bytes fit on the disk of this leader and of enough followers for min.insync.replicas. */
  spareBytesOf({ topicId, partition, localId, inSyncReplicas, core, log }: Replica): number {
    const { replicas = [], directories = [] } = this.#image().topics.partition(topicId, partition) ?? {};
    const bytesOf = (brokerId: number): number => {
      const directory = directories[replicas.indexOf(brokerId)];
      const report = this.#byBroker.get(brokerId);
      if (report === undefined || this.#clock.monotonic() - report.at > maxReportAgeMs) return Infinity;
      return report.space.find(({ directoryId }) => directoryId === directory)?.bytes ?? Infinity;
    };
    const followers = inSyncReplicas.filter((id) => id !== localId).map(bytesOf);
    const needed = (core.leader?.effectiveMinInsyncReplicas ?? 1) - 1;
    return Math.min(log?.spareBytes ?? Infinity, ...followers.sort((one, other) => other - one).slice(0, needed));
  }
}

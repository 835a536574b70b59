/**
 * Tests offset expiry. It commits one offset for each of a series of groups without members, usually with a short
 * retention time, and then keeps fetching the offsets. An offset must remain until its retention time has passed, must
 * expire eventually, and must never reappear.
 */
import type { Millis } from '@tidelog/base';
import { ErrorCode, OffsetCommit, OffsetFetch } from '@tidelog/protocol';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { pick } from '../faults/fault.ts';
import { Violation } from '../violation.ts';
import type { SimClient } from '../workload/sim-client.ts';
import { CoordinatorLink } from './coordinator-link.ts';
import type { Coordinators } from './coordinators.ts';
import { sharedTopic } from './group-settings.ts';

interface Commit {
  readonly groupId: string;
  readonly link: CoordinatorLink;
  readonly offset: number;
  readonly sentAt: Millis;
  readonly retentionMs: Millis;
  isExpired: boolean;
}

const shortRetentionMs: Millis = 6000;
const longRetentionMs: Millis = 86_400_000;
const intervalMs: Millis = 300;
/**
 * The last OffsetCommit version that lets the client set a retention time. The workload needs it because
 * offsets.retention.minutes cannot be shorter than a minute.
 */
const retentionTimeVersion = 4;
const channel = 'expiring';

export class ExpiringOffsets {
  readonly #cluster: SimCluster;
  readonly #client: SimClient;
  readonly #coordinators: Coordinators;
  readonly #commits: Commit[] = [];
  #groups = 0;
  #isStopped = false;
  #isDone = false;

  constructor(cluster: SimCluster, client: SimClient, coordinators: Coordinators) {
    this.#cluster = cluster;
    this.#client = client;
    this.#coordinators = coordinators;
  }

  /** True once every offset has been fetched a last time, and those with a short retention time have expired. */
  get isDone(): boolean {
    return this.#isDone;
  }

  start(): void {
    this.#client.spawn(() => this.#run());
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    const client = this.#client;
    const { random } = client;
    while (!this.#isStopped) {
      await client.sleep(intervalMs * 2 * random.next());
      const commit = pick(random, random.next() < 0.5 ? this.#commits.slice(-5) : this.#commits);
      if (commit === undefined || random.next() < 0.3) await this.#commit();
      else await this.#fetch(commit);
    }
    for (const commit of this.#commits) {
      while (!(await this.#fetch(commit)) || this.#mustExpire(commit)) await client.sleep(intervalMs);
    }
    this.#isDone = true;
  }

  #mustExpire({ retentionMs, isExpired }: Commit): boolean {
    if (isExpired || retentionMs === longRetentionMs) return false;
    if (!this.#cluster.clocks.hasJumped) return true;
    this.#cluster.exempt('expiry by a wrong clock');
    return false;
  }

  /**
   * Commits an offset for a new group. The request is never retried, because a delayed first attempt could then
   * legitimately restore an expired offset.
   */
  async #commit(): Promise<void> {
    const client = this.#client;
    const offset = this.#groups++;
    const groupId = `expiring-${offset}`;
    const link = new CoordinatorLink({ client, groupId, coordinators: this.#coordinators });
    const retentionMs = client.random.next() < 0.75 ? shortRetentionMs : longRetentionMs;
    const partitions = [{ partitionIndex: 0, committedOffset: offset, committedMetadata: '' }];
    const topics = [{ name: sharedTopic, partitions }];
    const request = { groupId, memberId: '', generationIdOrMemberEpoch: -1, retentionTimeMs: retentionMs, topics };
    const reply = await link.call(OffsetCommit, request, { channel, maxVersion: retentionTimeVersion });
    if (reply?.response.topics[0]?.partitions[0]?.errorCode !== ErrorCode.NONE) return;
    this.#commits.push({ groupId, link, offset, sentAt: reply.sentAt, retentionMs, isExpired: false });
  }

  /** Fetches and checks the offset. Returns false if the current coordinator did not return a result. */
  async #fetch(commit: Commit): Promise<boolean> {
    const { groupId, link, offset, sentAt, retentionMs } = commit;
    const reply = await link.call(OffsetFetch, { groups: [{ groupId, topics: null }] }, { channel });
    const group = reply?.response.groups?.[0];
    if (reply === undefined || group === undefined) return false;
    if (group.errorCode !== ErrorCode.NONE || !reply.wasCurrent) {
      if (group.errorCode === ErrorCode.NONE) this.#cluster.exempt('stale coordinator');
      link.mustRetry(reply.wasCurrent ? group.errorCode : ErrorCode.NOT_COORDINATOR);
      return false;
    }
    const fetched = group.topics[0]?.partitions[0]?.committedOffset;
    if (fetched === undefined) {
      const { now } = this.#client;
      if (!commit.isExpired && this.#cluster.clocks.isTooEarly({ since: sentAt, until: now }, retentionMs)) {
        const detail = `group ${groupId}: the offset is gone after ${Math.round(now - sentAt)} of ${retentionMs} ms`;
        throw new Violation('offset expired early', detail);
      }
      commit.isExpired = true;
    } else if (commit.isExpired) {
      throw new Violation('expired offset reappeared', `group ${groupId} has offset ${fetched} again`);
    } else if (fetched !== offset) {
      throw new Violation('phantom commit', `group ${groupId}: fetched offset ${fetched}, expected ${offset}`);
    }
    return true;
  }
}

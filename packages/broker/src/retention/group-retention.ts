/**
 * Retention that waits for groups (`retention.waits.for.groups`): what they have yet to read outlives `retention.ms`
 * and `retention.bytes`, up to `retention.waits.max.bytes` in each partition. The leader decides: before each run it
 * asks the groups' coordinators how far they have read. Followers delete nothing for its age or size, only what their
 * leader has deleted, so that whoever leads next still has it. DeleteRecords and compaction wait for nobody.
 */
import { coordinatorOf, offsetsTopic } from '@tidelog/coordinator';
import type { LogFields, Logger, Metrics, Millis } from '@tidelog/core';
import type { LogStore, PartitionLog, RetentionHold, RetentionHoldStats } from '@tidelog/log';
import type { MetadataImage } from '@tidelog/metadata';
import type { PeerConnection, PeerConnections } from '@tidelog/net';
import { ErrorCode, errorName, OffsetFetch } from '@tidelog/protocol';
import type { Replicas } from '../replication/replicas.ts';
import { slowestReader, type Reader } from './core/slowest-reader.ts';

export interface WaitSettings {
  readonly groups: readonly string[];
  readonly maxBytes: number;
}

export interface GroupRetentionDeps {
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly store: LogStore;
  readonly replicas: Replicas;
  readonly peers: PeerConnections;
  /** Undefined for a topic that waits for no group. */
  readonly settingsOf: (image: MetadataImage, topic: string) => WaitSettings | undefined;
}

/** What is kept of a topic for its groups alone. */
interface Waiting {
  readonly bytes: number;
  /** The group that holds back the most in one partition, and how much of the limit that is. */
  readonly groupId: string;
  readonly share: number;
}

const answerTimeoutMs: Millis = 5000;
/** Of the limit: from here on somebody should look after the group. */
const muchShare = 0.5;
/** Names the group in the request with which its offsets are asked for by the names of topics. */
const offsetFetchVersion = 9;

export class GroupRetention {
  readonly #deps: GroupRetentionDeps;
  readonly #connections = new Map<number, PeerConnection>();
  readonly #settings = new Map<string, WaitSettings | undefined>();
  /** What the settings were read from. */
  #image: MetadataImage | undefined;
  /** By group, and then by topic id and partition: a name may be another topic's by the time that it is used. */
  #committed = new Map<string, ReadonlyMap<string, number>>();
  #waiting: ReadonlyMap<string, Waiting> = new Map();
  #unreadBytes = 0;

  constructor(deps: GroupRetentionDeps) {
    this.#deps = deps;
    deps.metrics.gaugeOf(
      {
        name: 'tidelog_retention_waiting_bytes',
        help: 'Kept only because groups of retention.waits.for.groups have yet to read it.',
        labels: ['topic'],
      },
      () => Array.from(this.#waiting, ([topic, { bytes }]) => [{ topic }, bytes] as const),
    );
    deps.metrics.counterOf(
      {
        name: 'tidelog_retention_unread_bytes_total',
        help: 'Deleted though such groups had yet to read it, because of retention.waits.max.bytes.',
      },
      () => this.#unreadBytes,
    );
  }

  async run(): Promise<void> {
    this.#committed = new Map(await Promise.all(Array.from(this.#readers(), (asked) => this.#ask(...asked))));
    const waiting = new Map<string, Waiting>();
    await this.#deps.store.runRetention((log) => this.#waitOf(log, waiting));
    for (const [topic, { bytes, groupId, share }] of waiting) {
      if (share < muchShare || (this.#waiting.get(topic)?.share ?? 0) >= muchShare) continue;
      const fields = { topic, group: groupId, bytes };
      this.#deps.logger.warn(fields, 'retention waits for a group that is far behind (retention.waits.for.groups)');
    }
    this.#waiting = waiting;
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close();
  }

  #settingsOf(topic: string): WaitSettings | undefined {
    const { image } = this.#deps.replicas;
    // A run takes its time, and a shorter retention that was set together with the groups holds at once.
    if (image !== this.#image) this.#settings.clear();
    this.#image = image;
    if (!this.#settings.has(topic)) this.#settings.set(topic, this.#deps.settingsOf(image, topic));
    return this.#settings.get(topic);
  }

  /** The groups that partitions led here wait for, each with these partitions. */
  #readers(): Map<string, Map<string, number[]>> {
    const readers = new Map<string, Map<string, number[]>>();
    for (const { role, topic, partition } of this.#deps.replicas.all()) {
      if (role !== 'leader') continue;
      for (const groupId of this.#settingsOf(topic)?.groups ?? []) {
        const topics = readers.get(groupId) ?? new Map<string, number[]>();
        readers.set(groupId, topics);
        topics.set(topic, [...(topics.get(topic) ?? []), partition]);
      }
    }
    return readers;
  }

  /** Never rejects: a group whose offsets are not known is waited for. */
  async #ask(groupId: string, topics: ReadonlyMap<string, number[]>): Promise<[string, ReadonlyMap<string, number>]> {
    const committed = new Map<string, number>();
    const { image } = this.#deps.replicas;
    // No group has ever committed anything.
    if (image.topics.get(offsetsTopic) === undefined) return [groupId, committed];
    const asked = Array.from(topics, ([name, partitionIndexes]) => ({ name, partitionIndexes }));
    try {
      const request = { groups: [{ groupId, topics: asked }], requireStable: false };
      const options = { version: offsetFetchVersion, timeoutMs: answerTimeoutMs };
      const { groups } = await this.#coordinatorOf(groupId).send(OffsetFetch, request, options);
      const [group] = groups;
      if (group === undefined || group.errorCode !== ErrorCode.NONE) throw new Error(errorName(group?.errorCode ?? -1));
      for (const { name, partitions } of group.topics) {
        const topicId = image.topics.get(name)?.id ?? '';
        for (const { partitionIndex, committedOffset, errorCode } of partitions) {
          if (errorCode === ErrorCode.NONE) committed.set(keyOf(topicId, partitionIndex), committedOffset);
        }
      }
    } catch (cause) {
      const fields = { group: groupId, reason: String(cause) };
      this.#deps.logger.warn(fields, 'how far a group has read is not known: retention waits for it');
    }
    return [groupId, committed];
  }

  #coordinatorOf(groupId: string): PeerConnection {
    const brokerId = coordinatorOf(this.#deps.replicas.image, offsetsTopic, groupId);
    if (brokerId === undefined) throw new Error('the group has no coordinator now');
    let connection = this.#connections.get(brokerId);
    if (connection === undefined) {
      connection = this.#deps.peers.open(brokerId, 'retention');
      this.#connections.set(brokerId, connection);
    }
    return connection;
  }

  #waitOf({ topic, topicId, partition }: PartitionLog, waiting: Map<string, Waiting>): RetentionHold | undefined {
    const settings = this.#settingsOf(topic);
    if (settings === undefined) return undefined;
    const isLeader = this.#deps.replicas.getById(topicId, partition)?.role === 'leader';
    if (!isLeader) return { readUpTo: 0, maxBytes: Infinity };
    const reader = slowestReader(settings.groups, (groupId) =>
      this.#committed.get(groupId)?.get(keyOf(topicId, partition)),
    );
    if (reader === undefined) return undefined;
    const { maxBytes } = settings;
    const onStats = (withheld: RetentionHoldStats): void => {
      this.#countUnread({ topic, partition, group: reader.groupId }, withheld.unreadBytes);
      if (withheld.waitingBytes > 0) addTo(waiting, { topic, reader, maxBytes, bytes: withheld.waitingBytes });
    };
    return { readUpTo: reader.readUpTo, maxBytes, onStats };
  }

  #countUnread(fields: LogFields, bytes: number): void {
    if (bytes === 0) return;
    this.#unreadBytes += bytes;
    const message = 'records are deleted that a group has yet to read: there are more than retention.waits.max.bytes';
    this.#deps.logger.warn({ ...fields, bytes }, message);
  }
}

interface WaitingPartition {
  readonly topic: string;
  readonly reader: Reader;
  readonly maxBytes: number;
  readonly bytes: number;
}

function addTo(waiting: Map<string, Waiting>, { topic, reader, maxBytes, bytes }: WaitingPartition): void {
  const share = bytes / maxBytes;
  const before = waiting.get(topic);
  const most = before !== undefined && before.share >= share ? before : { groupId: reader.groupId, share };
  waiting.set(topic, { bytes: (before?.bytes ?? 0) + bytes, groupId: most.groupId, share: most.share });
}

/** No two partitions have the same: a partition is a number. */
function keyOf(topicId: string, partition: number): string {
  return `${topicId}-${partition}`;
}

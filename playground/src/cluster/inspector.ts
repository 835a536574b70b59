/** Reads the state of the running nodes and their segment files. It sends no request and changes nothing. */
import type { Replica } from '@tidelog/broker';
import { Chunks, must, offsetsTopic } from '@tidelog/base';
import type { MetadataImage, PartitionImage } from '@tidelog/metadata';
import { batchesOf, recordsOf } from '@tidelog/protocol';
import type { Brokers } from './brokers.ts';
import { defaultTopicConfig, topic, type TopicSettings } from './core/settings.ts';
import {
  leaderLog,
  type BrokerView,
  type GroupOffset,
  type LogView,
  type PartitionView,
  type ReplicaView,
  type StoredRecord,
} from './core/view.ts';
import type { Machine } from './machine.ts';

type Log = NonNullable<Replica['log']>;

export class Inspector {
  readonly #brokers: Brokers;
  /** The last known log of each replica. Its files are read again when `version` changes. */
  readonly #logs = new Map<string, { readonly version: string; readonly view: LogView }>();
  #newestImage: MetadataImage | undefined;

  constructor(brokers: Brokers) {
    this.#brokers = brokers;
  }

  brokers(): BrokerView[] {
    const { machines } = this.#brokers;
    const { cluster } = this.#image();
    const controller = this.controller();
    return machines.map(({ id, state, node }) => {
      const quorum = node?.raft.state();
      const isFollowing = quorum?.isLeaderConfirmed === true && quorum.leaderId === controller;
      const standbyRole = isFollowing ? 'standby' : 'electing';
      return {
        id,
        state,
        isIsolated: this.#brokers.isIsolated(id),
        isFenced: cluster.broker(id)?.fenced ?? true,
        quorumRole: node && (id === controller ? 'active' : standbyRole),
      };
    });
  }

  /** Returns the quorum's leader in the highest epoch. An isolated node can still lead an earlier epoch. */
  controller(): number | undefined {
    const states = this.#brokers.machines.flatMap(({ node }) => node?.raft.state() ?? []);
    return states.filter(({ role }) => role === 'leader').sort((a, b) => b.leaderEpoch - a.leaderEpoch)[0]?.leaderId;
  }

  topicSettings(): TopicSettings {
    const { configs, topics } = this.#image();
    const { replicas = [], removingReplicas = [] } = topics.get(topic)?.partitions.get(0) ?? {};
    return {
      ...defaultTopicConfig,
      ...Object.fromEntries(configs.topic(topic)),
      partitionCount: topics.get(topic)?.partitions.size ?? 0,
      replicationFactor: replicas.length - removingReplicas.length,
    };
  }

  partitions(): PartitionView[] {
    return Array.from(this.#image().topics.get(topic)?.partitions ?? [], ([index, partition]) => ({
      index,
      leader: partition.leader < 0 ? undefined : partition.leader,
      isr: partition.isr.toSorted((a, b) => a - b),
      replicas: partition.replicas.map((id) => this.#replica(this.#brokers.machine(id), index, partition)),
    }));
  }

  groupOffset(group: string, partition: PartitionView): GroupOffset {
    const coordinatorId = this.#image().topics.get(offsetsTopic)?.partitions.get(0)?.leader;
    const [coordinator] = this.#brokers.machines.find(({ id }) => id === coordinatorId)?.broker?.groups.cores() ?? [];
    if (coordinator === undefined) return { committed: undefined, lag: undefined };
    const committed = coordinator.offsets.get(group, topic, partition.index)?.offset;
    const log = leaderLog(partition);
    const lag = log && Math.max(0, log.highWatermark - (committed ?? log.startOffset));
    return { committed: committed ?? 'none', lag };
  }

  /** Returns the newest metadata that any broker has had. */
  #image(): MetadataImage {
    for (const { broker } of this.#brokers.machines) {
      const image = broker?.replicas.image;
      if (image !== undefined && image.offset > (this.#newestImage?.offset ?? -1)) this.#newestImage = image;
    }
    return must(this.#newestImage);
  }

  #replica(machine: Machine, index: number, partition: PartitionImage): ReplicaView {
    const replica = machine.broker?.replicas.get(topic, index);
    const key = `${machine.id}/${index}`;
    if (replica?.log !== undefined) this.#updateLog(key, machine, replica.log);
    const log = this.#logs.get(key)?.view ?? { startOffset: 0, highWatermark: 0, endOffset: 0, records: [] };
    return { brokerId: machine.id, role: roleOf(replica, partition), log };
  }

  #updateLog(key: string, machine: Machine, log: Log): void {
    const { logStartOffset: startOffset, logEndOffset: endOffset, highWatermark } = log;
    const version = [startOffset, endOffset, log.latestEpoch, log.sizeInBytes].join();
    const known = this.#logs.get(key);
    const records = known?.version === version ? known.view.records : readRecords(machine, log);
    if (records !== undefined)
      this.#logs.set(key, { version, view: { startOffset, highWatermark, endOffset, records } });
  }
}

function roleOf(replica: Replica | undefined, { leader }: PartitionImage): ReplicaView['role'] {
  if (replica?.log === undefined) return 'offline';
  if (replica.role !== 'leader') return 'follower';
  return replica.localId === leader ? 'leader' : 'stale-leader';
}

/** Returns undefined while the broker is replacing one of the log's files. */
function readRecords({ volume: { disk } }: Machine, log: Log): StoredRecord[] | undefined {
  const records: StoredRecord[] = [];
  const segments = [...log.segments()];
  for (const [index, { path, baseOffset: segment, sizeInBytes }] of segments.entries()) {
    const fileSize = disk.stat(path)?.size ?? 0;
    // An append can make the active segment's file larger. Any other larger file precedes its compacted replacement.
    const isActive = index === segments.length - 1;
    if (isActive ? fileSize < sizeInBytes : fileSize !== sizeInBytes) return undefined;
    if (sizeInBytes === 0) continue;
    for (const { header, bytes } of batchesOf(Chunks.of(disk.readFile(path)))) {
      for (const { key, value, offset } of recordsOf(bytes)) {
        records.push({ key: key?.toString(), value: String(value), offset, batch: header.baseOffset, segment });
      }
    }
  }
  return records.filter(({ offset }) => offset >= log.logStartOffset && offset < log.logEndOffset);
}

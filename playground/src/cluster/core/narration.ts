/** Explains the cluster in plain words: its health in one sentence, and the changes between two views. */
import { counted, sameList } from '@tidelog/base';
import { maxVisibleRecords } from './settings.ts';
import { isDown, leaderLog, replicaOn, type PartitionView, type StoredRecord, type View } from './view.ts';

export interface Note {
  readonly tone: 'good' | 'warn' | 'bad' | 'quiet';
  readonly text: string;
  readonly reason?: string;
}

const listFormat = new Intl.ListFormat('en');

/** Why a record can be lost, by the producer's `acks`. */
const lossReasons = {
  0: 'With acks=0, the producer waits for no acknowledgment, so it does not retry.',
  1: 'With acks=1, an acknowledgment does not wait for the followers.',
  all: 'Only acks=all with flush.before.ack waits for the disks of all in-sync replicas.',
};

/** Returns "partition 0" or "partitions 0 and 2". */
export function partitionsText(indexes: readonly number[]): string {
  return `${indexes.length === 1 ? 'partition' : 'partitions'} ${listFormat.format(indexes.map(String))}`;
}

/** Returns the most serious problem of the cluster, or that there is none. */
export function healthOf({ brokers, controller, partitions, topic }: View): Note {
  const where = (matches: (partition: PartitionView) => boolean): string | undefined => {
    const indexes = partitions.filter(matches).map(({ index }) => index);
    return indexes.length === 0 ? undefined : partitionsText(indexes);
  };
  if (brokers.every(isDown)) return { tone: 'bad', text: 'All brokers are down.' };
  if (controller === undefined) return { tone: 'bad', text: 'There is no active controller.' };
  const leaderless = where((partition) => leaderLog(partition) === undefined);
  if (leaderless) return { tone: 'bad', text: `No leader for ${leaderless}.` };
  const minIsr = Number(topic['min.insync.replicas']);
  const belowMinIsr = where(({ isr, replicas }) => isr.length < Math.min(minIsr, replicas.length));
  if (belowMinIsr) return { tone: 'bad', text: `Too few in-sync replicas for ${belowMinIsr}.` };
  for (const broker of brokers) {
    if (isDown(broker)) return { tone: 'warn', text: `Broker ${broker.id} is down.` };
    if (broker.isIsolated) return { tone: 'warn', text: `Broker ${broker.id} cannot reach the other brokers.` };
    if (broker.state === 'starting') return { tone: 'warn', text: `Broker ${broker.id} is starting.` };
  }
  const underReplicated = where(({ isr, replicas }) => isr.length < replicas.length);
  if (underReplicated) return { tone: 'warn', text: `Under-replicated: ${underReplicated}.` };
  return { tone: 'good', text: 'All replicas are in sync.' };
}

/** Describes what has changed, with causes before their effects. */
export function* changesBetween(before: View, now: View): Generator<Note> {
  yield* controllerChanges(before, now);
  yield* isrChanges(before, now);
  for (const partition of now.partitions) {
    const previous = before.partitions[partition.index];
    if (previous === undefined) continue;
    yield* leaderChanges(previous, partition, now);
    yield* replicaChanges(previous, partition);
    yield* cleanups(previous, partition);
  }
  yield* assignmentChanges(before, now);
  yield* counterChanges(before, now);
}

function* controllerChanges(before: View, now: View): Generator<Note> {
  if (now.controller === undefined && before.controller !== undefined) {
    const reason = 'Leaders and ISRs cannot change until two of the three controllers elect one.';
    yield { tone: 'bad', text: 'The cluster has no active controller', reason };
  } else if (now.controller !== before.controller) {
    const reason = 'A majority of the quorum voted for it.';
    yield { tone: 'good', text: `Broker ${now.controller} is the active controller`, reason };
  }
  for (const [i, { id, isFenced }] of now.brokers.entries()) {
    if (isFenced === before.brokers[i]?.isFenced) continue;
    yield isFenced
      ? {
          tone: 'bad',
          text: `The controller fenced broker ${id}`,
          reason: 'It no longer responds, so it may not lead or be in an ISR.',
        }
      : { tone: 'good', text: `Broker ${id} is back`, reason: 'The controller receives its heartbeats again.' };
  }
}

function* isrChanges(before: View, now: View): Generator<Note> {
  for (const { id, isFenced } of now.brokers) {
    const inSyncOnlyIn = (view: View, other: View): number[] =>
      view.partitions
        .filter(({ index, isr }) => isr.includes(id) && other.partitions[index]?.isr.includes(id) === false)
        .map(({ index }) => index);
    const left = inSyncOnlyIn(before, now);
    if (left.length > 0) {
      const isReplica = now.partitions.some((partition) => left.includes(partition.index) && replicaOn(partition, id));
      const fault = isFenced ? 'It is fenced' : 'It stopped replicating';
      const reason = `${isReplica ? fault : 'It is no longer a replica'}, so writes no longer wait for it.`;
      yield { tone: 'warn', text: `Broker ${id} left the ISR of ${partitionsText(left)}`, reason };
    }
    const joined = inSyncOnlyIn(now, before);
    if (joined.length > 0) {
      const reason = 'Its log has caught up.';
      yield { tone: 'good', text: `Broker ${id} joined the ISR of ${partitionsText(joined)}`, reason };
    }
  }
}

function* leaderChanges(before: PartitionView, now: PartitionView, view: View): Generator<Note> {
  const { index, leader } = now;
  if (leader === before.leader) return;
  if (leader === undefined) {
    const reason = 'No available replica is known to have every committed record.';
    yield { tone: 'bad', text: `Partition ${index} has no leader`, reason };
    return;
  }
  const reason = before.isr.includes(leader)
    ? `${electionCause(before, now, view)} Broker ${leader} is in the ISR, so it has every committed record.`
    : 'The controller chose it as the most complete replica that is available.';
  yield { tone: 'good', text: `Broker ${leader} now leads partition ${index}`, reason };
}

function electionCause(before: PartitionView, now: PartitionView, { brokers }: View): string {
  const previous = brokers.find(({ id }) => id === before.leader);
  if (previous === undefined) return 'The partition had no leader.';
  if (replicaOn(now, previous.id) === undefined) return `Broker ${previous.id} is no longer a replica.`;
  if (previous.isIsolated) return `The followers could not reach broker ${previous.id}.`;
  if (!now.isr.includes(previous.id)) return `Broker ${previous.id} failed.`;
  return now.leader === now.replicas[0]?.brokerId ? 'It is the preferred leader.' : `Broker ${previous.id} stalled.`;
}

function* replicaChanges(before: PartitionView, now: PartitionView): Generator<Note> {
  for (const { brokerId, role, log } of now.replicas) {
    const previous = replicaOn(before, brokerId);
    if (previous === undefined) continue;
    if (role === 'stale-leader' && previous.role !== role) {
      const reason = 'It does not know that it has been replaced.';
      yield { tone: 'warn', text: `Broker ${brokerId} is a stale leader of partition ${now.index}`, reason };
    }
    const truncated = previous.log.records.filter(({ offset }) => offset >= log.endOffset);
    if (truncated.length > 0) {
      const reason =
        previous.role === 'offline'
          ? 'After a restart, it keeps only what reached its disk and matches the leader.'
          : 'Its log had diverged from the log of the new leader.';
      yield { tone: 'warn', text: `Broker ${brokerId} truncated ${recordsText(truncated)}`, reason };
    }
  }
}

/** Describes only the cleanups that are visible in the picture. The others would crowd the timeline. */
function* cleanups(before: PartitionView, now: PartitionView): Generator<Note> {
  const log = leaderLog(now);
  if (log === undefined || before.leader !== now.leader) return;
  const kept = new Set(log.records.map(({ offset }) => offset));
  const visible = leaderLog(before)?.records.slice(-maxVisibleRecords) ?? [];
  const deleted = visible.filter(({ offset }) => !kept.has(offset));
  if (deleted.length === 0) return;
  const what = `${recordsText(deleted)} from partition ${now.index}`;
  yield deleted.every(({ offset }) => offset < log.startOffset)
    ? { tone: 'quiet', text: `Retention deleted ${what}`, reason: 'The log was larger than retention.bytes.' }
    : { tone: 'quiet', text: `Compaction deleted ${what}`, reason: 'Newer records have the same keys.' };
}

function* assignmentChanges(before: View, now: View): Generator<Note> {
  const previous = before.groups.flatMap(({ consumers }) => consumers);
  for (const { name, partitions } of now.groups.flatMap(({ consumers }) => consumers)) {
    if (sameList(partitions, previous.find((consumer) => consumer.name === name)?.partitions ?? [])) continue;
    const text = `${name} now reads ${partitions.length === 0 ? 'no partition' : partitionsText(partitions)}`;
    yield { tone: 'quiet', text, reason: 'Its group rebalanced.' };
  }
}

function* counterChanges({ counters: before }: View, { counters: now, producer }: View): Generator<Note> {
  if (now.lost > before.lost) {
    const text = `The cluster lost ${counted(now.lost - before.lost, 'record')}`;
    yield { tone: 'bad', text, reason: lossReasons[producer.acks] };
  }
  if (now.duplicated > before.duplicated) {
    const text = `The leader stored ${counted(now.duplicated - before.duplicated, 'record')} again`;
    yield { tone: 'bad', text, reason: 'It can recognize a retry only if the producer is idempotent.' };
  }
}

function recordsText(records: readonly StoredRecord[]): string {
  return records.length > 4 ? `${records.length} records` : listFormat.format(records.map(({ value }) => value));
}

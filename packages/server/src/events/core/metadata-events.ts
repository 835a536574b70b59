/**
 * Derives human-readable events from a metadata delta. Partitions with the same change share one event. An event
 * includes the cause of the change if the metadata reveals it.
 */
import { ConfigResourceType, isSecretKey, type ConfigTexts } from '@tidelog/config';
import { isInternalTopic, type LogEvent } from '@tidelog/base';
import {
  Demotion,
  demotionReasons,
  LeaderRecoveryState,
  ReassignmentCause,
  resourceOfKey,
  type BrokerImage,
  type MetadataChange,
  type MetadataImage,
  type PartitionImage,
} from '@tidelog/metadata';

/** The maximum number of partitions or keys that one event lists. */
const shownDetails = 20;

const reassignmentReasons: Readonly<Record<ReassignmentCause, string | undefined>> = {
  [ReassignmentCause.CLIENT]: undefined,
  [ReassignmentCause.LOST_BROKER]: 'The balancer replaces the replicas of a lost broker.',
  [ReassignmentCause.REPLICATION_FACTOR]: 'The balancer changes the replication factor.',
  [ReassignmentCause.DRAIN]: 'The balancer drains a broker.',
  [ReassignmentCause.DISK_USAGE]: 'The balancer moves replicas off a filling disk.',
  [ReassignmentCause.REBALANCE]: 'The balancer rebalances the brokers.',
};

export function metadataEvents(change: MetadataChange): LogEvent[] {
  return [brokerEvents, topicEvents, partitionEvents, configEvents, tokenEvents].flatMap((of) => [...of(change)]);
}

/** Returns the brokers that registered a new process without a controlled shutdown of the previous one. */
export function crashedBrokers({ delta }: MetadataChange): number[] {
  return [...delta.changes.brokers].flatMap(([nodeId, now]) => {
    const before = delta.image.cluster.broker(nodeId);
    const isUnclean = before?.inControlledShutdown === false && now?.inControlledShutdown === false;
    return isUnclean && before.incarnationId !== now.incarnationId ? nodeId : [];
  });
}

function* brokerEvents({ delta }: MetadataChange): Generator<LogEvent> {
  for (const [nodeId, now] of delta.changes.brokers) {
    const event = brokerEvent(`broker ${nodeId}`, delta.image.cluster.broker(nodeId), now);
    if (event !== undefined) yield { ...event, nodeId };
  }
}

function brokerEvent(broker: string, before?: BrokerImage, now?: BrokerImage): LogEvent | undefined {
  const changed = (action: string): LogEvent => ({ event: 'broker-changed', message: `${broker} ${action}` });
  if (now === undefined) return changed('was unregistered');
  const isNewProcess = before?.incarnationId !== now.incarnationId;
  if (before === undefined || before.fenced) {
    if (!now.fenced) return { event: 'broker-online', message: `${broker} is online` };
    return isNewProcess ? changed('started and registered') : undefined;
  }
  if (now.fenced) {
    if (now.inControlledShutdown)
      return changed(isNewProcess ? 'restarted after a clean shutdown' : 'stopped in a controlled shutdown');
    const reason = isNewProcess ? 'It restarted after an unclean shutdown.' : 'The controller fenced it.';
    return { event: 'broker-down', message: `${broker} is down`, reason };
  }
  return now.inControlledShutdown && !before.inControlledShutdown ? changed('is shutting down') : undefined;
}

function* topicEvents({ delta }: MetadataChange): Generator<LogEvent> {
  for (const { name } of delta.changes.topics.deleted.values()) {
    yield { event: 'topic-changed', message: `topic ${name} was deleted`, topic: name };
  }
  for (const { name, isNew, base, partitionChanges } of delta.changes.topics.changed.values()) {
    const added = [...partitionChanges.keys()].filter((index) => base?.partitions.get(index) === undefined).length;
    if (added === 0) continue;
    const partitions = `${added} ${added === 1 ? 'partition' : 'partitions'}`;
    const message = isNew ? `topic ${name} was created with ${partitions}` : `added ${partitions} to topic ${name}`;
    yield { event: 'topic-changed', message, topic: name };
  }
}

function* tokenEvents({ delta }: MetadataChange): Generator<LogEvent> {
  for (const [tokenId, now] of delta.changes.delegationTokens) {
    if (now === undefined) yield { event: 'token-removed', message: `delegation token ${tokenId} expired` };
  }
}

interface Moved {
  readonly topic: string;
  readonly detail: string;
}

/** Groups partition changes by message and reason, so that the same change to many partitions yields one event. */
class PartitionGroups {
  readonly #groups = new Map<string, { readonly event: LogEvent; readonly moved: Moved[] }>();

  add(message: string, event: Pick<LogEvent, 'event' | 'reason' | 'nodeId'>, moved: Moved): void {
    const key = `${message} ${event.reason}`;
    const group = this.#groups.get(key);
    if (group === undefined) this.#groups.set(key, { event: { ...event, message }, moved: [moved] });
    else group.moved.push(moved);
  }

  *events(): Generator<LogEvent> {
    for (const { event, moved } of this.#groups.values()) {
      const topics = new Set(moved.map(({ topic }) => topic));
      const [topic] = topics;
      const partitions = moved.length === 1 ? '1 partition' : `${moved.length} partitions`;
      const message = `${partitions}${topics.size === 1 ? ` of ${topic}` : ''} ${event.message}`;
      // Internal topics have many partitions, which would fill the list.
      const ordered = moved.toSorted((a, b) => Number(isInternalTopic(a.topic)) - Number(isInternalTopic(b.topic)));
      const details = ordered.slice(0, shownDetails).map(({ detail }) => detail);
      yield { ...event, message, details, ...(topics.size === 1 && { topic }) };
    }
  }
}

function* partitionEvents(change: MetadataChange): Generator<LogEvent> {
  const groups = new PartitionGroups();
  for (const { name: topic, base, partitionChanges } of change.delta.changes.topics.changed.values()) {
    for (const [index, now] of partitionChanges) {
      const before = base?.partitions.get(index);
      if (before === undefined) continue;
      const partition = `${topic}-${index}`;
      if (now.leader !== before.leader) addLeader(groups, change, { topic, partition, before, now });
      addReplicas(groups, change, { topic, partition, before, now });
    }
  }
  yield* groups.events();
}

interface PartitionChange {
  readonly topic: string;
  readonly partition: string;
  readonly before: PartitionImage;
  readonly now: PartitionImage;
}

function addLeader(
  groups: PartitionGroups,
  change: MetadataChange,
  { topic, partition, before, now }: PartitionChange,
) {
  const detail = `${partition}: ${nameOf(before.leader)} \u2192 ${nameOf(now.leader)}`;
  if (now.leader < 0) {
    const reason = `No in-sync replica is available. The last leader was broker ${before.leader}.`;
    const isPlanned = change.image.cluster.broker(before.leader)?.inControlledShutdown === true;
    const event = isPlanned ? 'partition-stopped' : 'partition-offline';
    return groups.add('went offline', { event, reason }, { topic, detail });
  }
  // A recovering leader stays eligible across a clean restart, and its return loses nothing more.
  const resumesRecovery =
    before.leaderRecoveryState === LeaderRecoveryState.RECOVERING && before.elr.includes(now.leader);
  if (now.leaderRecoveryState === LeaderRecoveryState.RECOVERING && !resumesRecovery) {
    const reason =
      before.lastKnownElr.length === 1 && before.lastKnownElr[0] === now.leader
        ? `Broker ${now.leader} has the best replica, which may be incomplete after a crash or a loss of files.`
        : 'No in-sync replica was available, so an unclean leader election chose an out-of-sync replica.';
    return groups.add('may have lost records', { event: 'unclean-election', reason }, { topic, detail });
  }
  const reason = leaderChangeReason(change, before, now);
  groups.add('changed leader', { event: 'leader-changed', reason }, { topic, detail });
}

function leaderChangeReason({ image }: MetadataChange, before: PartitionImage, now: PartitionImage): string {
  if (before.leader < 0) return `Broker ${now.leader} is available again.`;
  const unavailable = unavailableReason(image, before.leader);
  if (unavailable !== undefined) return unavailable;
  if (!now.replicas.includes(before.leader)) return `Broker ${before.leader} is no longer a replica.`;
  if (!now.isr.includes(before.leader)) return `Broker ${before.leader} left the ISR.`;
  if (now.leader === now.replicas[0]) return 'Leadership returned to the preferred replica.';
  return `Broker ${before.leader} handed over its leadership.`;
}

/** Returns the reason why a broker is unavailable, or undefined if it is online. */
function unavailableReason({ cluster }: MetadataImage, nodeId: number): string | undefined {
  const broker = cluster.broker(nodeId);
  if (broker?.inControlledShutdown === true) return `Broker ${nodeId} is shutting down.`;
  if (broker === undefined || broker.fenced) return `Broker ${nodeId} is down.`;
  if (broker.demotion === Demotion.NONE) return undefined;
  return `Broker ${nodeId} is demoted because ${demotionReasons[broker.demotion]}.`;
}

function addReplicas(groups: PartitionGroups, { image }: MetadataChange, one: PartitionChange): void {
  const { topic, partition, before, now } = one;
  const detail = `${partition}: ${before.isr.join(', ') || 'none'} \u2192 ${now.isr.join(', ') || 'none'}`;
  for (const nodeId of before.isr) {
    if (now.isr.includes(nodeId)) continue;
    if (!now.replicas.includes(nodeId)) continue;
    const reason = unavailableReason(image, nodeId) ?? 'The replica stopped keeping up, or its broker or disk failed.';
    groups.add(`removed broker ${nodeId} from the ISR`, { event: 'isr-shrunk', reason, nodeId }, { topic, detail });
  }
  for (const nodeId of now.isr) {
    if (before.isr.includes(nodeId) || (before.leader < 0 && nodeId === now.leader)) continue;
    const event = { event: 'isr-expanded', reason: 'The replica caught up with the leader.', nodeId } as const;
    groups.add(`added broker ${nodeId} to the ISR`, event, { topic, detail });
  }
  if (before.replicas.join() !== now.replicas.join()) {
    const moving = `${partition}: ${before.replicas.join(', ')} \u2192 ${now.replicas.join(', ')}`;
    const reason = reassignmentReasons[now.cause ?? before.cause ?? ReassignmentCause.CLIENT];
    const ending = before.addingReplicas.every((id) => now.replicas.includes(id)) ? 'ended' : 'canceled';
    const message = `${now.addingReplicas.length > 0 ? 'started' : ending} a reassignment`;
    groups.add(message, { event: 'replicas-changed', ...(reason && { reason }) }, { topic, detail: moving });
  }
}

const nameOf = (nodeId: number): string => (nodeId < 0 ? 'none' : String(nodeId));

function* configEvents({ image, delta }: MetadataChange): Generator<LogEvent> {
  for (const [key, now] of delta.changes.configs) {
    const before = delta.image.configs.byResource.get(key);
    const { resourceType, resourceName } = resourceOfKey(key);
    const isTopic = resourceType === ConfigResourceType.TOPIC;
    // Creating or deleting a topic also changes its configuration, which needs no separate event.
    if (isTopic && image.topics.get(resourceName)?.id !== delta.image.topics.get(resourceName)?.id) continue;
    const details = differences(resourceType, before, now);
    if (details.length === 0) continue;
    const resourceKind =
      { [ConfigResourceType.TOPIC]: 'topic', [ConfigResourceType.GROUP]: 'group' }[resourceType] ?? 'broker';
    const named = resourceName === '' ? 'all brokers' : `${resourceKind} ${resourceName}`;
    const message = `configuration of ${named} changed`;
    const groupSubject = resourceKind === 'group' ? { group: resourceName } : {};
    const subject = isTopic ? { topic: resourceName } : groupSubject;
    yield { event: 'config-changed', message, details, ...subject };
  }
}

function differences(resourceType: number, before: ConfigTexts = new Map(), now: ConfigTexts = new Map()): string[] {
  const changed = [...new Set([...before.keys(), ...now.keys()])].filter((name) => before.get(name) !== now.get(name));
  return changed.slice(0, shownDetails).map((name) => {
    if (isSecretKey(resourceType, name)) return `${name} (hidden)`;
    return `${name}: ${before.get(name) ?? 'not set'} \u2192 ${now.get(name) ?? 'not set'}`;
  });
}

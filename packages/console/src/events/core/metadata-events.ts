/**
 * Derives human-readable events from a metadata delta. Partitions with the same change share one event. An event
 * includes the cause of the change if the metadata reveals it.
 */
import { ConfigResourceType, isSecretKey, type ConfigTexts } from '@tidelog/config';
import {
  LeaderRecoveryState,
  resourceOfKey,
  type BrokerImage,
  type MetadataChange,
  type MetadataImage,
  type PartitionImage,
} from '@tidelog/metadata';
import type { ClusterEvent } from '../../api/events.ts';

type Event = Omit<ClusterEvent, 'id' | 'time'>;

/** The maximum number of partitions or keys that one event lists. */
const shownDetails = 20;

export function metadataEvents(change: MetadataChange): ClusterEvent[] {
  const events = [...brokerEvents(change), ...topicEvents(change), ...partitionEvents(change), ...configEvents(change)];
  return events.map((event, i) => ({ ...event, id: `${change.image.offset}-${i}`, time: change.time }));
}

function* brokerEvents({ delta }: MetadataChange): Generator<Event> {
  for (const [nodeId, now] of delta.changes.brokers) {
    const event = brokerEvent(nodeId, delta.image.cluster.broker(nodeId), now);
    if (event !== undefined) yield { kind: 'broker', nodeId, details: [], ...event };
  }
}

interface BrokerEvent {
  readonly tone: Event['tone'];
  readonly title: string;
  readonly reason?: string;
}

function brokerEvent(
  nodeId: number,
  before: BrokerImage | undefined,
  now: BrokerImage | undefined,
): BrokerEvent | undefined {
  const broker = `Broker ${nodeId}`;
  if (now === undefined) return { tone: 'quiet', title: `${broker} was unregistered` };
  const served = before !== undefined && !before.fenced;
  if (!served && !now.fenced) return { tone: 'good', title: `${broker} is online` };
  if (served && now.fenced) {
    if (before.inControlledShutdown)
      return { tone: 'quiet', title: `${broker} stopped`, reason: 'The broker completed a controlled shutdown.' };
    const restarted = before.incarnationId !== now.incarnationId;
    const reason = restarted
      ? 'The broker restarted and will be unfenced once it has caught up with the metadata log.'
      : 'The controller fenced the broker because its heartbeats stopped. The broker has crashed, is stalled or ' +
        'is unreachable.';
    return { tone: 'bad', title: `${broker} is down`, reason };
  }
  if (now.inControlledShutdown && before?.inControlledShutdown === false && served) {
    return {
      tone: 'quiet',
      title: `${broker} is shutting down`,
      reason: 'The controller is moving its leaderships to other brokers.',
    };
  }
  return undefined;
}

function* topicEvents({ delta }: MetadataChange): Generator<Event> {
  for (const { name } of delta.changes.topics.deleted.values()) {
    yield { kind: 'topic', tone: 'quiet', title: `Topic ${name} was deleted`, topic: name, details: [] };
  }
  for (const { name, isNew, base, partitionChanges } of delta.changes.topics.changed.values()) {
    const added = [...partitionChanges.keys()].filter((index) => base?.partitions.get(index) === undefined).length;
    if (added === 0) continue;
    const partitions = `${added} ${added === 1 ? 'partition' : 'partitions'}`;
    const title = isNew ? `Topic ${name} was created with ${partitions}` : `Added ${partitions} to topic ${name}`;
    yield { kind: 'topic', tone: 'quiet', title, topic: name, details: [] };
  }
}

interface Moved {
  readonly topic: string;
  readonly detail: string;
}

/** Groups partition changes by description, so that the same change to many partitions yields one event. */
class PartitionGroups {
  readonly #groups = new Map<string, { readonly event: Omit<Event, 'details' | 'title'>; readonly moved: Moved[] }>();

  add(description: string, event: Omit<Event, 'details' | 'title'>, moved: Moved): void {
    const group = this.#groups.get(description);
    if (group === undefined) this.#groups.set(description, { event, moved: [moved] });
    else group.moved.push(moved);
  }

  *events(): Generator<Event> {
    for (const [what, { event, moved }] of this.#groups) {
      const topics = new Set(moved.map(({ topic }) => topic));
      const [topic] = topics;
      const partitions = moved.length === 1 ? '1 partition' : `${moved.length} partitions`;
      const title = `${partitions}${topics.size === 1 ? ` of ${topic}` : ''} ${what}`;
      const details = moved.slice(0, shownDetails).map(({ detail }) => detail);
      yield { ...event, title, details, ...(topics.size === 1 && { topic }) };
    }
  }
}

function* partitionEvents(change: MetadataChange): Generator<Event> {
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
    const reason = `No in-sync replica is available: restart broker ${before.isr.join(' or ')}.`;
    return groups.add('went offline', { kind: 'leader', tone: 'bad', reason }, { topic, detail });
  }
  if (now.leaderRecoveryState === LeaderRecoveryState.RECOVERING) {
    const reason =
      'No in-sync replica was available, so an unclean leader election chose an out-of-sync replica ' +
      '(unclean.leader.election.enable).';
    return groups.add('may have lost records', { kind: 'leader', tone: 'bad', reason }, { topic, detail });
  }
  const reason = leaderChangeReason(change, before, now);
  groups.add('changed leader', { kind: 'leader', tone: 'quiet', reason }, { topic, detail });
}

function leaderChangeReason({ image }: MetadataChange, before: PartitionImage, now: PartitionImage): string {
  if (before.leader < 0) return `Broker ${now.leader} is back online and has all committed records.`;
  const unavailable = unavailableReason(image, before.leader);
  if (unavailable !== undefined) return unavailable;
  if (now.leader === now.replicas[0]) return 'Leadership returned to the preferred replica.';
  if (!now.replicas.includes(before.leader)) return `Broker ${before.leader} is no longer a replica.`;
  return `Broker ${before.leader} resigned, or an operator requested an election.`;
}

/** Returns the reason why a broker is unavailable, or undefined if it is online. */
function unavailableReason({ cluster }: MetadataImage, nodeId: number): string | undefined {
  const broker = cluster.broker(nodeId);
  if (broker?.inControlledShutdown === true) return `Broker ${nodeId} is shutting down.`;
  return broker === undefined || broker.fenced ? `Broker ${nodeId} is down.` : undefined;
}

function addReplicas(groups: PartitionGroups, { image }: MetadataChange, one: PartitionChange): void {
  const { topic, partition, before, now } = one;
  const detail = `${partition}: ${before.isr.join(', ') || 'none'} \u2192 ${now.isr.join(', ') || 'none'}`;
  for (const nodeId of before.isr) {
    if (now.isr.includes(nodeId)) continue;
    if (!now.replicas.includes(nodeId)) continue;
    const slow = 'The replica lagged for longer than replica.lag.time.max.ms, or its disk failed. See the broker log.';
    const reason = unavailableReason(image, nodeId) ?? slow;
    const tone = now.isr.length < 2 && now.replicas.length > 1 ? 'bad' : 'warn';
    groups.add(`removed broker ${nodeId} from the ISR`, { kind: 'replica', tone, reason, nodeId }, { topic, detail });
  }
  for (const nodeId of now.isr) {
    if (before.isr.includes(nodeId)) continue;
    const event = { kind: 'replica', tone: 'good', reason: 'The replica caught up with the leader.', nodeId } as const;
    groups.add(`added broker ${nodeId} to the ISR`, event, { topic, detail });
  }
  if (before.addingReplicas.length === 0 && now.addingReplicas.length > 0) {
    const moving = `${partition}: to broker ${now.addingReplicas.join(', ')}`;
    groups.add('started a reassignment', { kind: 'replica', tone: 'quiet' }, { topic, detail: moving });
  }
}

const nameOf = (nodeId: number): string => (nodeId < 0 ? 'none' : String(nodeId));

function* configEvents({ image, delta }: MetadataChange): Generator<Event> {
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
    const title = `Configuration of ${named} changed`;
    const subject = isTopic ? { topic: resourceName } : resourceKind === 'group' ? { group: resourceName } : {};
    yield { kind: 'config', tone: 'quiet', title, details, ...subject };
  }
}

function differences(resourceType: number, before: ConfigTexts = new Map(), now: ConfigTexts = new Map()): string[] {
  const changed = [...new Set([...before.keys(), ...now.keys()])].filter((name) => before.get(name) !== now.get(name));
  return changed.slice(0, shownDetails).map((name) => {
    if (isSecretKey(resourceType, name)) return `${name} (hidden)`;
    return `${name}: ${before.get(name) ?? 'not set'} \u2192 ${now.get(name) ?? 'not set'}`;
  });
}

/**
 * Converts the group coordinator's log records into rebalance events, for both classic and KIP-848 groups. Each event
 * names the members that joined or left. If the group's earlier state is unknown, the event may not say what caused the
 * rebalance.
 */
import type { GroupRecord } from '@tidelog/coordinator';
import { LRUCache } from 'lru-cache';
import type { ClusterEvent } from '../../api/events.ts';

type Event = Omit<ClusterEvent, 'id' | 'time'>;

interface GroupState {
  /** The client ID of each member, by member ID. */
  readonly members: Map<string, string>;
  readonly joined: string[];
  readonly left: string[];
  generation: number;
  isSeen: boolean;
}

/** The maximum number of tracked groups. The least recently active group is evicted first. */
const maxGroups = 10_000;

export class Rebalances {
  readonly #groups = new LRUCache<string, GroupState>({ max: maxGroups });

  onRecord(record: GroupRecord): Event | undefined {
    const { groupId } = record;
    switch (record.type) {
      case 'classicGroup': {
        if (record.value === null) return this.#deleted(groupId);
        const { generation, members } = record.value;
        const known = this.#known(groupId);
        if (known.generation === generation) return undefined;
        known.generation = generation;
        replaceMembers(known, new Map(members.map(({ memberId, clientId }) => [memberId, clientId])));
        return this.#rebalanced(groupId, known);
      }
      case 'member': {
        const known = this.#known(groupId);
        const members = new Map(known.members);
        if (record.value === null) members.delete(record.memberId);
        else members.set(record.memberId, record.value.clientId);
        replaceMembers(known, members);
        return undefined;
      }
      case 'targetEpoch':
        return record.value === null ? undefined : this.#rebalanced(groupId, this.#known(groupId));
      case 'groupEpoch':
        return record.value === null ? this.#deleted(groupId) : undefined;
      default:
        return undefined;
    }
  }

  #known(groupId: string): GroupState {
    const known = this.#groups.get(groupId) ?? {
      members: new Map(),
      joined: [],
      left: [],
      generation: -1,
      isSeen: false,
    };
    this.#groups.set(groupId, known);
    return known;
  }

  #deleted(group: string): Event {
    this.#groups.delete(group);
    const reason = 'An operator deleted it, or it was empty and its offsets expired (offsets.retention.minutes).';
    return { kind: 'group', tone: 'quiet', title: `Group ${group} was deleted`, reason, group, details: [] };
  }

  #rebalanced(group: string, known: GroupState): Event {
    const count = known.members.size;
    const title =
      count === 0
        ? `Group ${group} is empty`
        : `Group ${group} rebalanced with ${count === 1 ? '1 member' : `${count} members`}`;
    const changes = [sentence(known.joined, 'joined'), sentence(known.left, 'left')].filter((text) => text !== '');
    const same = 'Membership is unchanged: a subscription or a partition count changed, or a member rejoined.';
    const reason = changes.length > 0 ? changes.join(' ') : known.isSeen ? same : undefined;
    known.isSeen = true;
    known.joined.length = 0;
    known.left.length = 0;
    return { kind: 'group', tone: 'quiet', title, group, details: [], ...(reason !== undefined && { reason }) };
  }
}

function replaceMembers(known: GroupState, members: ReadonlyMap<string, string>): void {
  for (const [id, client] of members) if (!known.members.has(id)) known.joined.push(client);
  for (const [id, client] of known.members) if (!members.has(id)) known.left.push(client);
  known.members.clear();
  for (const [id, client] of members) known.members.set(id, client);
}

function sentence(clients: readonly string[], verb: string): string {
  const [first, ...others] = clients;
  if (first === undefined) return '';
  return others.length === 0 ? `${first} ${verb}.` : `${first} and ${others.length} more ${verb}.`;
}

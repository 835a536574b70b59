/**
 * How the members of a group share the partitions. Assigners of the program's own are kafkajs's: functions that are
 * given the cluster and make an object with `protocol` and `assign`.
 *
 * kafkajs calls its round robin `RoundRobinAssigner`, all other clients `roundrobin`. Who offers both can be in a group
 * with either, so that one kind of member after the other can be replaced.
 */
import { roundRobin as clientRoundRobin, type Kafka, type RawAssignor } from '@tidelog/client';
import type { Logger } from '../logger.ts';
import { AssignerProtocol } from './assigner-protocol.ts';
import { clusterFor, type Cluster } from './cluster.ts';

export interface GroupMember {
  memberId: string;
  memberMetadata: Buffer;
}

export interface GroupMemberAssignment {
  memberId: string;
  memberAssignment: Buffer;
}

export interface GroupState {
  name: string;
  metadata: Buffer;
}

export interface Assigner {
  name: string;
  version: number;
  assign(group: { members: GroupMember[]; topics: string[] }): Promise<GroupMemberAssignment[]>;
  protocol(subscription: { topics: string[] }): GroupState;
}

export type PartitionAssigner = (config: { cluster: Cluster; groupId: string; logger: Logger }) => Assigner;

const version = 0;

const roundRobin: PartitionAssigner = ({ cluster }) => ({
  name: 'RoundRobinAssigner',
  version,
  protocol({ topics }) {
    return { name: this.name, metadata: AssignerProtocol.MemberMetadata.encode({ version, topics }) };
  },
  async assign({ members, topics }) {
    const counts = topics.map((topic) => [topic, cluster.findTopicPartitionMetadata(topic).length] as const);
    const inOrder = members.toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1));
    const subscribers = inOrder.map(({ memberId, memberMetadata }) => {
      // Programs that share out by this one themselves need not say what each member wants.
      const wanted = memberMetadata && AssignerProtocol.MemberMetadata.decode(memberMetadata)?.topics;
      return { memberId, topics: wanted ?? topics, instanceId: null, owned: new Map(), generationId: -1, rackId: null };
    });
    return Array.from(clientRoundRobin.assign(subscribers, new Map(counts)), ([memberId, share]) => {
      const assignment = Object.fromEntries(Array.from(share, ([topic, partitions]) => [topic, [...partitions]]));
      return { memberId, memberAssignment: AssignerProtocol.MemberAssignment.encode({ version, assignment }) };
    });
  },
});

export const PartitionAssigners: { roundRobin: PartitionAssigner } = { roundRobin };

export interface AssignorsOptions {
  readonly kafka: Kafka;
  readonly groupId: string;
  readonly logger: Logger;
  readonly partitionAssigners: readonly PartitionAssigner[];
}

/** In the order of preference. A group uses a name that all members offer: the common one once others have joined. */
export function assignorsOf({ partitionAssigners, kafka, groupId, logger }: AssignorsOptions): RawAssignor[] {
  return partitionAssigners.flatMap((create) => {
    const assigner = create({ cluster: clusterFor(kafka), groupId, logger });
    return create === roundRobin ? [assignorOf(assigner), assignorOf(assigner, 'roundrobin')] : [assignorOf(assigner)];
  });
}

function assignorOf(assigner: Assigner, name = assigner.name): RawAssignor {
  return {
    name,
    protocol: 'eager',
    encodeSubscription: (topics) => assigner.protocol({ topics: [...topics] }).metadata,
    async assignRaw(members, topics) {
      const group = members.map(({ memberId, subscription: memberMetadata }) => ({ memberId, memberMetadata }));
      const shares = await assigner.assign({ members: group, topics: [...topics] });
      return new Map(shares.map(({ memberId, memberAssignment }) => [memberId, memberAssignment]));
    },
  };
}

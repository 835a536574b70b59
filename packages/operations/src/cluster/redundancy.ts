/** Reads the in-sync members of the metadata quorum and of every partition. */
import {
  partitionName,
  routeTo,
  throwIfError,
  type Cluster,
  type Kafka,
  type RequestTarget,
  type Topic,
} from '@tidelog/client';
import { must, withRacksOfHosts, type Millis } from '@tidelog/base';
import { allBrokersRequest, DescribeCluster, DescribeConfigs } from '@tidelog/protocol';
import type { NodeReport } from '../health/core/node-report.ts';
import { dedicatedControllers } from '../health/core/redundancy.ts';
import { readReport } from '../health/examine.ts';
import type { Redundancy, ReplicaSet } from './core/stop-safety.ts';
import { checkAllTopicsVisible, readCurrentMetadata } from './current-metadata.ts';

/** The default of controller.quorum.fetch.timeout.ms. */
const maxVoterLagMs: Millis = 2000;
const topicResourceType = 2;

/** @throws {KafkaError} if the cluster is unreachable or has no active controller. */
export async function readRedundancy(kafka: Kafka): Promise<Redundancy> {
  const { cluster } = kafka;
  await checkAllTopicsVisible(kafka);
  const { quorum, report } = await readQuorum(kafka);
  const { source, topics } = await readCurrentMetadata(cluster);
  const { brokers, errorCode, errorMessage } = await cluster.request(source, DescribeCluster, allBrokersRequest);
  throwIfError('Cannot describe the cluster', errorCode, errorMessage);
  const minIsrs = await readMinIsrs(cluster, source, topics);
  const partitions = topics.flatMap(({ name: topic, partitions }) => {
    const required = must(minIsrs.get(topic));
    return partitions.map(({ partition, replicas: members, inSyncReplicas: inSync }) => {
      return { name: partitionName({ topic, partition }), members, inSync, required };
    });
  });
  const nodes = [
    ...brokers.map(({ brokerId: id, rack }) => ({ id, rack })),
    ...(report ? [...withRacksOfHosts(report.brokers), ...dedicatedControllers(report)] : []),
  ];
  const racks = new Map(nodes.flatMap(({ id, rack }) => (rack ? [[id, rack] as const] : [])));
  return { quorum, partitions, racks, brokers: brokers.map(({ brokerId }) => brokerId) };
}

async function readMinIsrs(
  cluster: Cluster,
  from: RequestTarget,
  topics: readonly Topic[],
): Promise<Map<string, number>> {
  const resources = topics.map(({ name }) => {
    return { resourceType: topicResourceType, resourceName: name, configurationKeys: ['min.insync.replicas'] };
  });
  const { results } = await cluster.request(from, DescribeConfigs, { resources });
  return new Map(
    results.map(({ resourceName, configs, errorCode, errorMessage }) => {
      throwIfError(`Cannot describe the configuration of topic ${resourceName}`, errorCode, errorMessage);
      return [resourceName, Number(must(configs[0]).value)];
    }),
  );
}

async function readQuorum({ admin, cluster }: Kafka): Promise<{ quorum: ReplicaSet; report: NodeReport | undefined }> {
  const { voters, leaderId } = await admin.describeMetadataQuorum();
  // Prefer the leader's report, because a node that accepts no connections does not report that about itself.
  await cluster.metadata.refresh([]);
  const isBroker = cluster.metadata.image.brokers.has(leaderId);
  const { report } = await readReport(cluster, isBroker ? routeTo.broker(leaderId) : routeTo.anyBroker);
  const members = voters.map(({ nodeId }) => nodeId);
  // The leader is always caught up, so its entry gives the current time on the clock of all entries.
  const caughtUpAt = (id: number): number => Number(voters.find(({ nodeId }) => nodeId === id)?.lastCaughtUpAt ?? 0);
  const inSync = members.filter((id) => {
    // A voter that fetches but accepts no connections cannot take part in an election.
    const probe = report?.voters.find((voter) => voter.id === id)?.probe;
    return caughtUpAt(leaderId) - caughtUpAt(id) <= maxVoterLagMs && (probe === undefined || probe.kind === 'ok');
  });
  const required = Math.floor(members.length / 2) + 1;
  return { quorum: { name: 'the metadata quorum', members, inSync, required }, report };
}

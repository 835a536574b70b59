/** Reads the in-sync members of the metadata quorum and of every partition that the caller may describe. */
import { partitionName, routeTo, type Kafka } from '@tidelog/client';
import { must, type Millis } from '@tidelog/core';
import { readReport } from '../health/examine.ts';
import type { Redundancy, ReplicaSet } from './core/stop-safety.ts';
import { readCurrentMetadata } from './current-metadata.ts';

/** The default of controller.quorum.fetch.timeout.ms. */
const maxVoterLagMs: Millis = 2000;

/** @throws {KafkaError} if the cluster is unreachable or has no active controller. */
export async function readRedundancy(kafka: Kafka): Promise<Redundancy> {
  const { admin, cluster } = kafka;
  const quorum = await readQuorum(kafka);
  const { brokers } = await admin.describeCluster({ includeFencedBrokers: true });
  const { topics } = await readCurrentMetadata(cluster);
  const key = 'min.insync.replicas';
  const configs = await admin.describeConfigs(
    topics.map(({ name }) => ({ topic: name })),
    { keys: [key] },
  );
  const partitions = topics.flatMap(({ name: topic, partitions }, index) => {
    const required = Number(must(configs[index]?.entries[key]).value);
    return partitions.map(({ partition, replicas: members, inSyncReplicas: inSync }) => {
      return { name: partitionName({ topic, partition }), members, inSync, required };
    });
  });
  return { quorum, partitions, brokers: brokers.map(({ nodeId }) => nodeId) };
}

async function readQuorum({ admin, cluster }: Kafka): Promise<ReplicaSet> {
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
  return { name: 'the metadata quorum', members, inSync, required: Math.floor(members.length / 2) + 1 };
}

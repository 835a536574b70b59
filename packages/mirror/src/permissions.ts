/**
 * Finds the permissions that the mirror lacks, without changing anything. It uses the authorized operations of KIP-430,
 * and otherwise requests that the broker first authorizes and then rejects as invalid.
 */
import { routeTo, type Kafka } from '@tidelog/client';
import { mapConcurrently, zeroUuid } from '@tidelog/base';
import {
  AclOperationCode,
  AddPartitionsToTxn,
  ErrorCode,
  Heartbeat,
  Metadata,
  type AclOperation,
} from '@tidelog/protocol';
import { concurrentRequests } from './admin-requests.ts';
import { groupPrefix, journalPrefix } from './core/names.ts';
import { problemOf, type Problem } from './core/problems.ts';
import type { GapSupport } from './kept-offsets.ts';
import type { MirrorOptions } from './options.ts';

const acceptErrorCodes = { retryOn: () => false };
const noOperations = 0;

/** Checks the permissions that docs/start/migrating-from-kafka.md lists. */
export async function missingPermissions(options: MirrorOptions, topics: string[], groups: string[], gaps: GapSupport) {
  const { name, merge = false, acls = false } = options;
  const problems: Problem[] = [];
  const source = new PermissionCheck(options.source, 'source', problems);
  const target = new PermissionCheck(options.target, 'target', problems);
  const journalSide = merge ? source : target;
  const journal = journalPrefix + name;

  const onCopies: AclOperation[] = ['READ', 'WRITE'];
  if (!merge) onCopies.push('ALTER', 'ALTER_CONFIGS');
  if (gaps === 'enabled') onCopies.push('DELETE');

  await source.topics(topics, ['READ', 'DESCRIBE_CONFIGS']);
  await target.topics(topics, onCopies);
  await journalSide.topics([journal], merge ? ['READ', 'WRITE'] : ['READ', 'WRITE', 'DESCRIBE_CONFIGS']);
  await journalSide.creation(journal);
  await source.group(groupPrefix + name);
  await mapConcurrently(groups, concurrentRequests, (groupId) => target.group(groupId));
  if (!merge) await source.cluster(['DESCRIBE']);
  if (acls) await target.cluster(['ALTER']);
  await journalSide.transactionalId(journal, journal);
  return problems;
}

/** Without Describe on the cluster, a broker silently omits the groups that the mirror may not describe. */
export async function checkGroupsVisible({ source, merge }: MirrorOptions): Promise<Problem[]> {
  if (merge === true) return [];
  const missing: Problem[] = [];
  await new PermissionCheck(source, 'source', missing).cluster(['DESCRIBE']);
  if (missing.length === 0) return [];
  const reason = 'the source may hide some, which are then not copied. Grant the mirror Describe on that cluster';
  return [problemOf('groups', reason)];
}

/** Checks the permissions on one cluster, and adds the missing ones to a list of problems. */
class PermissionCheck {
  readonly #kafka: Kafka;
  readonly #side: string;
  readonly #problems: Problem[];

  constructor(kafka: Kafka, side: 'source' | 'target', problems: Problem[]) {
    this.#kafka = kafka;
    this.#side = side;
    this.#problems = problems;
  }

  async topics(names: readonly string[], needed: AclOperation[]): Promise<void> {
    const request = {
      topics: names.map((name) => ({ name, topicId: zeroUuid })),
      allowAutoTopicCreation: false,
      includeTopicAuthorizedOperations: true,
    };
    const { topics } = await this.#kafka.cluster.request(routeTo.anyBroker, Metadata, request, acceptErrorCodes);
    for (const { name, errorCode, topicAuthorizedOperations } of topics) {
      const isHidden = errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      this.#compare(`topic ${name}`, needed, isHidden ? noOperations : topicAuthorizedOperations);
    }
  }

  async creation(topic: string): Promise<void> {
    if (this.#kafka.cluster.metadata.topic(topic) !== undefined) return;
    try {
      await this.#kafka.admin.createTopics({ [topic]: { partitions: 1 } }, { validateOnly: true });
    } catch (error) {
      this.#problems.push(problemOf(topic, error));
    }
  }

  async group(groupId: string): Promise<void> {
    const request = { groupId, generationId: -1, memberId: journalPrefix };
    const { errorCode } = await this.#kafka.cluster.request(routeTo.anyBroker, Heartbeat, request, acceptErrorCodes);
    if (errorCode === ErrorCode.GROUP_AUTHORIZATION_FAILED) this.#report(`group ${groupId}`, ['READ']);
  }

  async cluster(needed: AclOperation[]): Promise<void> {
    // Metadata has this field up to version 10. Unlike DescribeCluster, it also exists before Kafka 2.8.
    const request = { topics: [], allowAutoTopicCreation: false, includeClusterAuthorizedOperations: true };
    const response = await this.#kafka.cluster.request(routeTo.anyBroker, Metadata, request, { maxVersion: 10 });
    this.#compare('cluster', needed, response.clusterAuthorizedOperations);
  }

  /** Names a partition that does not exist. Unlike an unknown producer, that causes no warning on the broker. */
  async transactionalId(transactionalId: string, topic: string): Promise<void> {
    const request = {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: Number.MAX_SAFE_INTEGER,
      v3AndBelowProducerEpoch: 0,
      v3AndBelowTopics: [{ name: topic, partitions: [2 ** 31 - 1] }],
      transactions: [],
    };
    const options = { ...acceptErrorCodes, maxVersion: 3 };
    const response = await this.#kafka.cluster.request(routeTo.anyBroker, AddPartitionsToTxn, request, options);
    const errorCode = response.resultsByTopicV3AndBelow[0]?.resultsByPartition[0]?.partitionErrorCode;
    if (errorCode === ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED) {
      this.#report(`transactional ID ${transactionalId}`, ['WRITE']);
    }
  }

  /** `granted` has one bit for each operation. It is negative if the broker does not report them. */
  #compare(subject: string, needed: AclOperation[], granted: number): void {
    if (granted < 0) return;
    const missing = needed.filter((operation) => (granted & (1 << AclOperationCode[operation])) === 0);
    if (missing.length > 0) this.#report(subject, missing);
  }

  #report(subject: string, missing: AclOperation[]): void {
    this.#problems.push(problemOf(subject, `missing permission on the ${this.#side}: ${missing.join(', ')}`));
  }
}

/** Lists what a mirror would and would not copy, and the permissions that it lacks. It changes nothing. */
import { routeTo, settle, type Kafka } from '@tidelog/client';
import { mapConcurrently, zeroUuid } from '@tidelog/core';
import { AclOperationCode, EndTxn, ErrorCode, Heartbeat, Metadata, type AclOperation } from '@tidelog/protocol';
import { describeProblems, problemOf, type Problem } from './core/problems.ts';
import { copiedKeys, groupPrefix, planSettings } from './core/topic-plan.ts';
import { isCopiedGroup } from './groups.ts';
import { Journal } from './journal.ts';
import { compareAcls } from './mirror.ts';
import type { MirrorOptions } from './options.ts';
import { connectTarget, describeSettings, isSelected, selectTopics, TopicSync } from './topics.ts';

export interface MirrorPlan {
  readonly topics: { readonly topic: string; readonly partitions: number; readonly action: 'create' | 'append' }[];
  readonly groups: string[];
  /** The count of ACLs that the mirror would create. */
  readonly acls: number;
  readonly notCopied: string[];
  readonly problems: string[];
  readonly warnings: string[];
}

const anyResponse = { retryOn: () => false };

export async function planMirror(options: MirrorOptions): Promise<MirrorPlan> {
  const { source, target, merge = false } = options;
  const { names, topics: selected, problems, warnings: omitted } = await selectTopics(options);
  const copied = names.filter((name) => !omitted.some(({ subject }) => subject === name));
  const journal = new Journal(options);
  const fail = (subject: string) => (error: unknown) => void problems.push(problemOf(subject, error));
  await connectTarget(options, names);
  await journal.load().catch(fail(journal.topic));
  const sync = new TopicSync(options, journal);
  const settingsOf = await describeSettings(source, names, []);
  const [topics, warnings]: [MirrorPlan['topics'], Problem[]] = [[], []];
  await mapConcurrently(selected, 16, async (topic) => {
    const [name, partitions] = [topic.name, topic.partitions.length];
    try {
      const { existing } = await sync.check(topic);
      const settings = settingsOf(name);
      // The keys that the target supports are unknown until it has a topic. It may lack these.
      const common = Object.entries(planSettings(settings, undefined, 'copy')).filter(
        ([key]) => !/\.max\.ms$|\.waits\./.test(key),
      );
      const wanted = existing ? {} : { [name]: { partitions, config: Object.fromEntries(common) } };
      const { replicationFactor = Infinity } =
        (await target.admin.createTopics(wanted, { validateOnly: true }))[name] ?? {};
      if (replicationFactor > 0 && replicationFactor < (topic.partitions[0]?.replicas.length ?? 0))
        warnings.push({
          subject: name,
          reason: `the target's default.replication.factor is only ${replicationFactor}`,
        });
      for (const [key, entry] of merge ? [] : Object.entries(settings))
        if (entry.source === 'DYNAMIC_TOPIC_CONFIG' && !copiedKeys.includes(key))
          omitted.push(problemOf(name, `the setting ${key}`));
      topics.push({ topic: name, partitions, action: existing ? 'append' : 'create' });
    } catch (error) {
      fail(name)(error);
    }
  });
  for (const subject of await source.admin.listTopics({ internal: true }))
    if (!isSelected(options, subject)) omitted.push({ subject, reason: 'internal, or not selected by --topic' });
  const listed = merge ? [] : await source.admin.listGroups();
  for (const { groupId, type } of listed) if (/share/i.test(type)) omitted.push(problemOf(groupId, 'share group'));
  const { results, failures } = await settle(
    source.admin.listConsumerGroupOffsets(listed.filter(isCopiedGroup).map(({ groupId }) => groupId)),
  );
  for (const [groupId, error] of Object.entries(failures)) fail(`group ${groupId}`)(error);
  const groups = Object.keys(results)
    .filter((id) => names.some((name) => Object.hasOwn(results[id] ?? {}, name)))
    .sort();
  const acls = options.acls === true ? await compareAcls(options, journal).catch(fail('ACLs')) : undefined;
  problems.push(...(await missingPermissions(options, journal, copied, groups)));
  const never = merge
    ? 'everything except records'
    : `${acls ? '' : 'ACLs (see --acls), '}users, quotas, schemas (see "tidelog schemas copy") and deletions`;
  topics.sort((a, b) => a.topic.localeCompare(b.topic));
  const notCopied = [...describeProblems(omitted, Infinity), never];
  const findings = { problems: describeProblems(problems, Infinity), warnings: describeProblems(warnings) };
  return { topics, groups, acls: acls?.missing.length ?? 0, notCopied, ...findings };
}

/** Uses the authorized operations of KIP-430, and otherwise requests that the broker authorizes and then rejects. */
async function missingPermissions(
  options: MirrorOptions,
  journal: Journal,
  topics: string[],
  groups: string[],
): Promise<Problem[]> {
  const { source, target, merge = false, acls = false } = options;
  const problems: Problem[] = [];
  const require = (kafka: Kafka, subject: string, needed: AclOperation[], granted = 0): void => {
    const missing = needed.filter((operation) => granted >= 0 && (granted & (1 << AclOperationCode[operation])) === 0);
    const reason = `missing permission on the ${kafka === source ? 'source' : 'target'}: ${missing.join(', ')}`;
    if (missing.length > 0) problems.push({ subject, reason });
  };
  const onTopics = async (kafka: Kafka, names: string[], needed: AclOperation[]): Promise<void> => {
    const flags = { allowAutoTopicCreation: false, includeTopicAuthorizedOperations: true };
    const request = { ...flags, topics: names.map((name) => ({ name, topicId: zeroUuid })) };
    for (const one of (await kafka.cluster.request(routeTo.anyBroker, Metadata, request, anyResponse)).topics) {
      const isDenied = one.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      require(kafka, `topic ${one.name}`, needed, isDenied ? 0 : one.topicAuthorizedOperations);
    }
  };
  const onGroup = async (kafka: Kafka, groupId: string): Promise<void> => {
    const request = { groupId, generationId: -1, memberId: journal.topic };
    const { errorCode } = await kafka.cluster.request(routeTo.anyBroker, Heartbeat, request, anyResponse);
    if (errorCode === ErrorCode.GROUP_AUTHORIZATION_FAILED) require(kafka, `group ${groupId}`, ['READ']);
  };
  const onCluster = async (kafka: Kafka, needed: AclOperation[]): Promise<void> => {
    // Metadata has this field up to version 10. Unlike DescribeCluster, it also exists before Kafka 2.8.
    const request = { topics: [], allowAutoTopicCreation: false, includeClusterAuthorizedOperations: true };
    const response = await kafka.cluster.request(routeTo.anyBroker, Metadata, request, { maxVersion: 10 });
    require(kafka, 'cluster', needed, response.clusterAuthorizedOperations);
  };
  const home = merge ? source : target;
  await onTopics(source, topics, ['READ', 'DESCRIBE_CONFIGS']);
  await onTopics(target, topics, merge ? ['READ', 'WRITE'] : ['READ', 'WRITE', 'ALTER', 'ALTER_CONFIGS']);
  await onTopics(home, [journal.topic], merge ? ['READ', 'WRITE'] : ['READ', 'WRITE', 'DESCRIBE_CONFIGS']);
  const missing = home.cluster.metadata.topic(journal.topic) ? {} : { [journal.topic]: { partitions: 1 } };
  await home.admin
    .createTopics(missing, { validateOnly: true })
    .catch((error) => problems.push(problemOf(journal.topic, error)));
  await onGroup(source, groupPrefix + options.name);
  await mapConcurrently(groups, 16, (groupId) => onGroup(target, groupId));
  // Without this permission, the source omits the groups that the mirror may not describe.
  if (!merge) await onCluster(source, ['DESCRIBE']);
  if (acls) await onCluster(target, ['ALTER']);
  const request = {
    transactionalId: journal.topic,
    producerId: Number.MAX_SAFE_INTEGER,
    producerEpoch: 0,
    committed: false,
  };
  const { errorCode } = await home.cluster.request(routeTo.anyBroker, EndTxn, request, anyResponse);
  if (errorCode === ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
    require(home, `transactional ID ${journal.topic}`, ['WRITE']);
  return problems;
}

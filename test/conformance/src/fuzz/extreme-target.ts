/**
 * A broker with a 512 MiB heap, SASL and ACLs. The fuzzer uses it to measure how much CPU time and memory one
 * authenticated user can make a broker spend.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '@tidelog/base';
import type { NodeProcess, ProcessCluster } from '@tidelog/harness';
import {
  AclOperationCode,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
  ApiVersions,
  CreateAcls,
  CreateTopics,
  FindCoordinator,
  Metadata,
  SaslAuthenticate,
  SaslHandshake,
} from '@tidelog/protocol';
import { longestIterationMs, suspiciousLines } from '../support/broker-health.ts';
import { RawClient } from '../support/raw-client.ts';
import { startCluster } from '../support/start-cluster.ts';

/** `guest` has no ACL, `tenant` may use all topics, groups and transactional IDs, and `admin` is a super user. */
export type User = 'guest' | 'tenant' | 'admin';
export type Listener = 'port' | 'controllerPort';

const maxIterationMs = 250;
/** The default of socket.request.max.elements. */
export const maxElements = 50_000;

/** The topics to create on the broker. Each has the most expensive configuration that a topic owner can choose. */
const topicConfigs: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  plain: {},
  gzip: { 'compression.type': 'gzip', 'compression.gzip.level': '9' },
  zstd: { 'compression.type': 'zstd', 'compression.zstd.level': '22' },
  compacted: { 'cleanup.policy': 'compact', 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0' },
  queue: { 'cleanup.policy': 'compact', 'job.queue.enable': 'true' },
  unlimited: { 'max.message.bytes': '2147483647', 'max.decompressed.message.bytes': '2147483639' },
};

const jaas =
  'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="secret" ' +
  'user_admin="secret" user_guest="secret" user_tenant="secret";';

const settings = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'sasl.mechanism.controller.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': jaas,
  'listener.name.controller.plain.sasl.jaas.config': jaas,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin',
  'auto.create.topics.enable': false,
  'offsets.topic.num.partitions': 2,
  'transaction.state.log.num.partitions': 2,
  'transaction.state.log.replication.factor': 1,
  'transaction.state.log.min.isr': 1,
  'log.cleaner.backoff.ms': 1000,
};

export class ExtremeTarget implements AsyncDisposable {
  readonly #cluster: ProcessCluster;
  #checkedAt = 0;
  #checkedLength = 0;
  readonly node: NodeProcess;
  /** The ID of each topic in `topicConfigs`. */
  readonly topicIds = new Map<string, string>();
  /** The CPU time of the longest event loop iteration so far. */
  longestMs = 0;

  private constructor(cluster: ProcessCluster) {
    this.#cluster = cluster;
    this.node = cluster.node(1);
  }

  static async start(): Promise<ExtremeTarget> {
    const target = new ExtremeTarget(await startCluster({ brokers: 1, probe: true, heapMebibytes: 512, settings }));
    try {
      await target.#populate();
    } catch (error) {
      await target[Symbol.asyncDispose]();
      throw error;
    }
    return target;
  }

  async connect(user: User, listener: Listener = 'port'): Promise<RawClient> {
    const client = new RawClient(this.node[listener]);
    await client.request(SaslHandshake, 1, { mechanism: 'PLAIN' });
    await client.request(SaslAuthenticate, 2, { authBytes: Buffer.from(`\0${user}\0secret`) });
    return client;
  }

  /** Returns what has gone wrong since the previous call: an exit, a long event loop iteration or a logged bug. */
  async check(): Promise<string[]> {
    // broker-probe.ts reports an event loop iteration only after it has ended, so make the broker run a few more
    // iterations before reading its log.
    const client = await this.connect('guest');
    await sleep(15);
    const response = await client.request(ApiVersions, 0, {});
    client.destroy();
    const all = this.node.output();
    if (response === undefined) return [`the broker exited or does not accept connections: ${all.slice(-2000)}`];
    const output = all.slice(this.#checkedLength, all.lastIndexOf('\n') + 1);
    this.#checkedLength += output.length;
    const iterationMs = longestIterationMs(output, this.#checkedAt);
    this.longestMs = Math.max(this.longestMs, iterationMs);
    const problems = suspiciousLines(output).map((line) => `suspicious log line: ${line.slice(0, 700)}`);
    if (iterationMs > maxIterationMs) problems.push(`an event loop iteration took ${iterationMs} ms of CPU time`);
    return problems;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cluster[Symbol.asyncDispose]();
  }

  async #populate(): Promise<void> {
    const admin = await this.connect('admin');
    const topics = Object.entries(topicConfigs).map(([name, own]) => {
      const configs = Object.entries(own).map(([key, value]) => ({ name: key, value }));
      const numPartitions = 'job.queue.enable' in own ? 1 : 2;
      return { name, numPartitions, replicationFactor: 1, assignments: [], configs };
    });
    const created = await admin.request(CreateTopics, 7, { topics, timeoutMs: 60_000 });
    for (const { name, topicId } of must(created).topics) this.topicIds.set(name, topicId);
    const creations = (['TOPIC', 'GROUP', 'TRANSACTIONAL_ID'] as const).map((type) => ({
      resourceType: AclResourceType[type],
      resourceName: '*',
      resourcePatternType: AclPatternType.LITERAL,
      principal: 'User:tenant',
      host: '*',
      operation: AclOperationCode.ALL,
      permissionType: AclPermissionType.ALLOW,
    }));
    await admin.request(CreateAcls, 3, { creations });
    // Create the coordinators' topics, and wait until the broker has applied the ACLs.
    for (const keyType of [0, 1]) await admin.request(FindCoordinator, 4, { keyType, coordinatorKeys: ['plain'] });
    admin.destroy();
    const tenant = await this.connect('tenant');
    while (must(await tenant.request(Metadata, 12, { topics: null })).topics.length < topics.length + 2)
      await sleep(20);
    tenant.destroy();
    this.#checkedAt = Date.now();
  }
}

/** Creates the client that the admin commands use. */
import {
  Kafka,
  KafkaError,
  routeTo,
  type Cluster,
  type ClusterDescription,
  type KafkaOptions,
  type RequestListener,
} from '@tidelog/client';
import { tidelogVersion } from '@tidelog/base';
import { ApiVersions, ErrorCode, type Api } from '@tidelog/protocol';

export type ClientIdentity = Pick<KafkaOptions, 'clientId' | 'tls' | 'sasl'>;

/** Admin options for commands that should report an unreachable cluster immediately instead of retrying. */
export const noRetry = { retry: false } as const;

export function createClient(
  brokers: string,
  timeoutMs: number,
  options: ClientIdentity & Pick<KafkaOptions, 'world'> = {},
  requestListener?: RequestListener,
): Kafka {
  const { clientId = 'tidelog-cli', tls, sasl, world } = options;
  return new Kafka({ brokers, clientId, tls, sasl, world, timeoutMs, requestTimeoutMs: timeoutMs, requestListener });
}

/** Returns true if a connection closed during a request, and thereby caused `error`. */
export function isDisconnection(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return ('code' in error && error.code === 'closed') || isDisconnection(error.cause);
}

/**
 * Adds the next step to the error of a broker that has disconnected, or that the cluster lists but does not respond.
 * Returns other errors unchanged, such as that of a wrong bootstrap address or of a listener that requires TLS.
 */
export function explainLostBroker({ cluster }: Kafka, error: Error): Error {
  if (!(error instanceof KafkaError)) return error;
  const hasNoResponse = error.code === 'NETWORK_EXCEPTION' || error.code === 'REQUEST_TIMED_OUT';
  const isLost = isDisconnection(error) || (hasNoResponse && cluster.metadata.image.brokers.size > 0);
  if (!isLost || error.message.includes('may require TLS')) return error;
  const advice = 'A broker or the controller quorum may be unavailable. Run "tidelog doctor" to find the cause';
  return new KafkaError(error.code, `${error.message.replace(/\.$/, '')}. ${advice}`, { cause: error });
}

/** Throws if no broker is reachable. Other errors are left to the command, which can explain them better. */
export async function checkReachable({ cluster }: Kafka): Promise<void> {
  try {
    await cluster.metadata.refresh([]);
  } catch (error) {
    if (error instanceof KafkaError && error.code === 'NETWORK_EXCEPTION') throw error;
  }
}

/**
 * Fetches the metadata of topics, without waiting for an unknown topic to appear. Retries if the broker has lost the
 * controller and therefore cannot confirm that a topic is unknown.
 */
export async function lookUpTopics(cluster: Cluster, topics: readonly string[]): Promise<void> {
  const { metadata } = cluster;
  await metadata.refresh(topics);
  const unconfirmed = topics.filter((topic) => metadata.image.errorOf(topic) === ErrorCode.LEADER_NOT_AVAILABLE);
  await Promise.all(unconfirmed.map((topic) => cluster.topicMetadata(topic))).catch((error: unknown) => {
    if (!(error instanceof KafkaError) || error.code !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error;
  });
}

export async function supportsApi({ cluster }: Kafka, api: Api, version: number): Promise<boolean> {
  const request = { clientSoftwareName: 'tidelog-cli', clientSoftwareVersion: tidelogVersion };
  const { apiKeys } = await cluster.request(routeTo.anyBroker, ApiVersions, request);
  return apiKeys.some(({ apiKey, maxVersion }) => apiKey === api.key && maxVersion >= version);
}

/** Returns the error for a feature that an older broker would ignore, or reject with a misleading error. */
export function upgradeRequired(problem: string): KafkaError {
  return new KafkaError('UNSUPPORTED_VERSION', `${problem}. Upgrade the broker to use this feature`);
}

/** Describes the cluster, including its fenced brokers. */
export function describeCluster({ admin }: Kafka): Promise<ClusterDescription> {
  return admin.describeCluster({ includeFencedBrokers: true, ...noRetry });
}

/** Parses `create.topics`, the topics that a broker creates at startup. */
import { isInternalTopic, metadataTopic, topicNameProblem } from '@tidelog/base';
import { intMax } from '../config-spec.ts';
import { ConfigError } from '../config-value.ts';
import { splitList } from './endpoints.ts';

/** An omitted field takes the cluster's default. */
export interface StartupTopic {
  readonly name: string;
  readonly partitions?: number;
  readonly replicationFactor?: number;
  readonly config: Readonly<Record<string, string>>;
}

const key = 'create.topics';
const policies = ['delete', 'compact'];
/** The replication factor is an int16 in CreateTopics. */
const maxReplicas = 32_767;

/**
 * Parses entries of the form `name[:partitions[:replicas[:policy]]]`. Each text is a comma-separated list.
 *
 * @param brokers The size of the cluster, if it is fixed.
 * @throws {ConfigError} if an entry is invalid, repeats a name or needs more than `brokers` brokers.
 */
export function parseStartupTopics(texts: readonly string[], brokers = maxReplicas): StartupTopic[] {
  const topics = new Map<string, StartupTopic>();
  for (const entry of texts.flatMap(splitList)) {
    const topic = parseEntry(entry, brokers);
    if (topics.has(topic.name)) throw invalid(entry, `the topic ${topic.name} is listed twice`);
    topics.set(topic.name, topic);
  }
  return [...topics.values()];
}

function parseEntry(entry: string, brokers: number): StartupTopic {
  const [name = '', partitions, replicas, policy, ...rest] = entry.split(':');
  if (rest.length > 0) throw invalid(entry, 'it has more than four fields');
  const problem = topicNameProblem(name);
  if (problem !== undefined) throw invalid(entry, problem);
  if (isInternalTopic(name) || name === metadataTopic) throw invalid(entry, `${name} is an internal topic`);
  // Otherwise, "orders:1:1:compact,delete" would create a topic named "delete".
  if (policies.includes(entry))
    throw invalid(entry, 'a topic can have only one policy, because commas separate topics');
  if (policy !== undefined && !policies.includes(policy)) throw invalid(entry, 'the policy must be delete or compact');
  const countOf = (field: string, text: string, max: number): number => {
    if (/^[1-9]\d*$/.test(text) && Number(text) <= max) return Number(text);
    throw invalid(entry, `${field} must be an integer from 1 to ${max}`);
  };
  return {
    name,
    ...(partitions !== undefined && { partitions: countOf('partitions', partitions, intMax) }),
    ...(replicas !== undefined && { replicationFactor: countOf('replicas', replicas, brokers) }),
    config: policy === undefined ? {} : { 'cleanup.policy': policy },
  };
}

function invalid(entry: string, reason: string): ConfigError {
  const format = 'name[:partitions[:replicas[:policy]]]';
  return new ConfigError(key, `invalid topic "${entry}": ${reason}. The format is ${format}, for example orders:6`);
}

/** Classifies partitions by the state of their leader and ISR, and by the placement of their replicas. */
import type { Steps } from '@tidelog/base';
import type { PartitionSet, PartitionSummary } from './node-report.ts';

interface PartitionReplicas {
  readonly leader: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly addingReplicas?: readonly number[];
}

export interface TopicReplicas {
  readonly name: string;
  readonly partitions: Iterable<readonly [number, PartitionReplicas]>;
}

const maxExamples = 3;
const maxNamedTopics = 20;
const partitionsPerStep = 500;

/** `domains` has the failure domains of each broker; see `failureDomains`. */
export function* summarizePartitions(
  topics: Iterable<TopicReplicas>,
  minIsrOf: (topic: string) => number,
  domains: ReadonlyMap<number, readonly string[]> = new Map(),
): Steps<PartitionSummary> {
  const offline = new Collector();
  const underMinIsr = new Collector();
  const underReplicated = new Collector();
  const concentrated = new Collector();
  const unreplicated = new Set<string>();
  let criticalDomain: string | undefined;
  const underMinIsrLeaders = new Set<number>();
  const criticalDomainOf = (replicas: readonly number[], minIsr: number): string | undefined =>
    replicas
      .flatMap((id) => domains.get(id) ?? [])
      .find((domain) => replicas.filter((id) => domains.get(id)?.includes(domain) !== true).length < minIsr);
  let all = 0;
  for (const { name, partitions } of topics) {
    yield;
    const configuredMinIsr = minIsrOf(name);
    for (const [index, { leader, replicas, isr, addingReplicas = [] }] of partitions) {
      if (++all % partitionsPerStep === 0) yield;
      const domain = addingReplicas.length === 0 ? criticalDomainOf(replicas, configuredMinIsr) : undefined;
      // A single replica can be the user's choice, except in an internal topic, on which replicated topics depend too.
      const isUnreplicated = replicas.length === 1 && !name.startsWith('__');
      if (domain !== undefined && isUnreplicated) unreplicated.add(name);
      else if (domain !== undefined) concentrated.add(name, index, []);
      if (!isUnreplicated) criticalDomain ??= domain;
      if (leader >= 0 && isr.length === replicas.length) continue;
      const expected = replicas.filter((id) => !addingReplicas.includes(id));
      const missing = expected.filter((id) => !isr.includes(id));
      const minIsr = Math.min(configuredMinIsr, expected.length);
      if (leader < 0) offline.add(name, index, expected);
      else if (isr.length < minIsr) {
        underMinIsr.add(name, index, missing);
        underMinIsrLeaders.add(leader);
      } else if (missing.length > 0) underReplicated.add(name, index, missing);
    }
  }
  return {
    all,
    offline: offline.result(),
    underMinIsr: underMinIsr.result(),
    underMinIsrLeaders: [...underMinIsrLeaders],
    underReplicated: underReplicated.result(),
    concentrated: concentrated.result(),
    criticalDomain,
    unreplicatedTopics: { count: unreplicated.size, names: unreplicated.values().take(maxNamedTopics).toArray() },
  };
}

class Collector {
  #count = 0;
  readonly #examples: string[] = [];
  readonly #internalExamples: string[] = [];
  readonly #brokers = new Set<number>();

  add(topic: string, partition: number, brokers: readonly number[]): void {
    this.#count++;
    // Prefer the operator's own topics as examples.
    const examples = topic.startsWith('__') ? this.#internalExamples : this.#examples;
    if (examples.length < maxExamples) examples.push(`${topic}-${partition}`);
    for (const id of brokers) this.#brokers.add(id);
  }

  result(): PartitionSet {
    const examples = [...this.#examples, ...this.#internalExamples].slice(0, maxExamples);
    return { count: this.#count, examples, brokers: [...this.#brokers].toSorted((a, b) => a - b) };
  }
}

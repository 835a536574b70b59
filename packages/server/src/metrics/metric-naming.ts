/** The types that describe a family of metrics with one series per topic, partition or group. */
import type { Labels } from '@tidelog/core';

/** Undefined: there is nothing to say about this one. */
export type Read<Fact> = (fact: Fact) => number | undefined;

/** The node that tells it. */
export interface Here {
  readonly clusterId: string;
  readonly nodeId: number;
}

/**
 * How one exporter tells facts of a kind: by metric, what it means and how it is read. A `_total` is a counter.
 * Metrics that share a function share what it reads, and labels likewise.
 */
export interface Naming<Fact> {
  readonly set: NameSet;
  readonly labels: (fact: Fact, here: Here) => Labels;
  readonly metrics: Readonly<Record<string, readonly [help: string, read: Read<Fact>]>>;
}

/** Whether a fact has all the labels that the one in its place had at the last scrape. */
export type HasSameLabels<Fact> = (now: Fact, before: Fact) => boolean;

/** Whose names: `prometheus.names` says which of them are written; Tidelog's own always are. */
export type NameSet = 'tidelog' | 'kafka' | 'kafka-exporter' | 'kminion' | 'kafka-lag-exporter';

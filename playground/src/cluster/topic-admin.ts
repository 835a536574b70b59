/** Creates and changes the topic through the admin client. */
import type { Admin } from '@tidelog/client';
import { errorMessage, must, type Uuid } from '@tidelog/base';
import type { Note } from './core/narration.ts';
import { brokerIds, defaultTopicConfig, topic, type TopicConfig, type TopicSettings } from './core/settings.ts';
import type { Inspector } from './inspector.ts';

/** A segment holds four batches of one record, and compaction starts as soon as a segment is closed. */
const fixedConfig = { 'internal.segment.bytes': 320, 'min.cleanable.dirty.ratio': 0.01 };

export class TopicAdmin {
  readonly #admin: Admin;
  readonly #inspector: Inspector;
  readonly #report: (note: Note) => void;
  readonly #requested = new Set<Partial<TopicSettings>>();
  #firstLeaderIndex = 0;

  constructor(admin: Admin, inspector: Inspector, report: (note: Note) => void) {
    this.#admin = admin;
    this.#inspector = inspector;
    this.#report = report;
  }

  /** The topic's settings, including the changes whose requests are in flight. */
  get settings(): TopicSettings {
    return Object.assign(this.#inspector.topicSettings(), ...this.#requested) as TopicSettings;
  }

  async create(partitions: number): Promise<Uuid> {
    // The active controller does not lead partition 0, so that a lesson can show the failure of each separately.
    this.#firstLeaderIndex = brokerIds.indexOf(must(this.#inspector.controller())) + 1;
    const assignment = Array.from({ length: partitions }, (_, index) => this.#replicasOf(index, brokerIds.length));
    const config = { ...defaultTopicConfig, ...fixedConfig };
    const created = await this.#admin.createTopics({ [topic]: { assignment, config } });
    return must(created[topic]).topicId;
  }

  addPartition(): void {
    const index = this.#inspector.partitions().length;
    const assignment = [this.#replicasOf(index, this.settings.replicationFactor)];
    const request = this.#admin.createPartitions({ [topic]: { count: index + 1, assignment } });
    void this.#track(`You added partition ${index}`, { partitionCount: index + 1 }, request);
  }

  setReplicationFactor(replicationFactor: number): void {
    const targets = this.#inspector
      .partitions()
      .map(({ index }) => [index, this.#replicasOf(index, replicationFactor)]);
    const request = this.#admin.alterPartitionReassignments({ [topic]: Object.fromEntries(targets) });
    void this.#track(`You set the replication factor to ${replicationFactor}`, { replicationFactor }, request);
  }

  configure(key: keyof TopicConfig, value: string): void {
    const change = { [key]: value };
    void this.#track(`You set ${key} to ${value}`, change, this.#admin.alterConfig({ topic }, change));
  }

  async #track(text: string, change: Partial<TopicSettings>, request: Promise<unknown>): Promise<void> {
    this.#report({ tone: 'quiet', text });
    this.#requested.add(change);
    try {
      await request;
    } catch (error) {
      this.#report({ tone: 'bad', text: 'The change to the topic failed', reason: errorMessage(error) });
    } finally {
      this.#requested.delete(change);
    }
  }

  #replicasOf(partition: number, count: number): number[] {
    const first = this.#firstLeaderIndex + partition;
    return Array.from({ length: count }, (_, i) => must(brokerIds[(first + i) % brokerIds.length]));
  }
}

/** One running playground: three brokers, a topic, a producer and two consumer groups, with a view of them all. */
import { counted, must, type Millis } from '@tidelog/base';
import { dequal } from 'dequal';
import { Brokers } from './brokers.ts';
import { ConsumerGroup } from './consumer-group.ts';
import { Ledger } from './core/ledger.ts';
import { changesBetween, healthOf, type Note } from './core/narration.ts';
import { keys, type GroupName, type Setup } from './core/settings.ts';
import { leaderLog, type View } from './core/view.ts';
import { Inspector } from './inspector.ts';
import { OrderProducer } from './order-producer.ts';
import { Simulation } from './simulation.ts';
import { TopicAdmin } from './topic-admin.ts';
import type { Flight } from './wiretap.ts';

export interface TimelineEntry extends Note {
  readonly id: number;
  readonly elapsedMs: Millis;
}

export const startupStages = ['Starting three brokers', 'Creating the topic', 'Connecting the clients'] as const;
export type StartupStage = (typeof startupStages)[number];

const refreshIntervalMs: Millis = 100;
const conditionTimeoutMs: Millis = 120_000;
const maxTimelineEntries = 60;

export class Playground {
  readonly simulation = new Simulation();
  readonly brokers: Brokers;
  readonly topic: TopicAdmin;
  readonly producer: OrderProducer;
  readonly groups: Readonly<Record<GroupName, ConsumerGroup>>;
  readonly #inspector: Inspector;
  readonly #ledger = new Ledger();
  /** The error of the latest Produce response, by partition. */
  readonly #produceErrors = new Map<number, string>();
  #view: View | undefined;
  #timeline: readonly TimelineEntry[] = [];
  #readyAt: Millis = 0;

  /** Resolves when the cluster is healthy. From then on, the caller must advance the simulation. */
  static async start(setup: Setup, onStage: (stage: StartupStage) => void): Promise<Playground> {
    const playground = new Playground();
    await playground.simulation.fastForward(playground.#start(setup, onStage));
    return playground;
  }

  private constructor() {
    const { simulation } = this;
    const report = (note: Note): void => this.#report(note);
    this.brokers = new Brokers(simulation, report);
    this.#inspector = new Inspector(this.brokers);
    this.topic = new TopicAdmin(simulation.connect('admin').admin, this.#inspector, report);
    this.producer = new OrderProducer(simulation, this.#ledger, report);
    this.groups = {
      kitchen: new ConsumerGroup('kitchen', simulation, report),
      billing: new ConsumerGroup('billing', simulation, report),
    };
  }

  /** The same object until something changes. */
  get view(): View {
    return must(this.#view);
  }

  /** The recent events, newest first. */
  get timeline(): readonly TimelineEntry[] {
    return this.#timeline;
  }

  /** The virtual time since the playground became ready. */
  get elapsedMs(): Millis {
    return this.simulation.now - this.#readyAt;
  }

  /** Updates the view, and adds its changes to the timeline. */
  refresh(): void {
    const view = this.#inspect();
    if (dequal(view, this.#view)) return;
    for (const note of changesBetween(this.#view ?? view, view)) this.#report(note);
    this.#view = view;
  }

  /** Waits in virtual time until the view meets all conditions. Rejects after two virtual minutes. */
  async until(...conditions: readonly ((view: View) => boolean)[]): Promise<void> {
    const deadline = this.simulation.now + conditionTimeoutMs;
    this.refresh();
    while (!conditions.every((condition) => condition(this.view))) {
      if (this.simulation.now > deadline) throw new Error(`timed out waiting for ${conditions.join(' and ')}`);
      await this.simulation.sleep(refreshIntervalMs);
    }
  }

  async #start(setup: Setup, onStage: (stage: StartupStage) => void): Promise<void> {
    const { partitions, consumers, producer, isContinuous = false } = setup;
    onStage('Starting three brokers');
    await Promise.all(this.brokers.machines.map((machine) => machine.start()));

    onStage('Creating the topic');
    const topicId = await this.topic.create(partitions);
    this.simulation.every(refreshIntervalMs, () => this.refresh());

    onStage('Connecting the clients');
    if (producer !== undefined) this.producer.configure(producer);
    // The wiretap delays nothing yet, so a stream's first record is acknowledged while the consumers join.
    if (isContinuous) this.producer.send(keys[0]);
    for (let i = 0; i < consumers; i++) this.groups.kitchen.addConsumer();
    await this.until(
      (view) => healthOf(view).tone === 'good',
      (view) => view.producer.pending.length === 0,
      (view) => view.groups.every((group) => group.consumers.every((consumer) => consumer.partitions.length > 0)),
    );

    this.simulation.wiretap.watch(topicId, (flight) => this.#onFlight(flight));
    this.#readyAt = this.simulation.now;
    this.#timeline = [];
    const reason = `Broker ${this.view.controller} is the active controller.`;
    this.#report({ tone: 'good', text: `The cluster is ready, with ${counted(partitions, 'partition')}`, reason });
    if (isContinuous) this.producer.toggleContinuous();
    this.refresh();
  }

  #inspect(): View {
    const partitions = this.#inspector.partitions();
    for (const partition of partitions) {
      const log = leaderLog(partition);
      if (log !== undefined) this.#ledger.onRead(partition.index, log);
    }
    const groups = Object.values(this.groups).filter(({ exists }) => exists);
    return {
      controller: this.#inspector.controller(),
      brokers: this.#inspector.brokers(),
      topic: this.topic.settings,
      partitions,
      producer: this.producer.view,
      groups: groups.map(({ name, consumers }) => ({
        name,
        consumers,
        offsets: partitions.map((partition) => this.#inspector.groupOffset(name, partition)),
      })),
      counters: this.#ledger.counters,
    };
  }

  #onFlight({ kind, partition, labels, isBlocked }: Flight): void {
    if (kind === 'acknowledgment') {
      this.#produceErrors.delete(partition);
      // The ledger must see an acknowledged record before retention or compaction can delete it.
      this.refresh();
      if (isBlocked())
        this.#report({ tone: 'warn', text: 'An acknowledgment was dropped', reason: 'The producer must retry.' });
    } else if (kind === 'error' && this.#produceErrors.get(partition) !== labels.join()) {
      this.#produceErrors.set(partition, labels.join());
      const reason = `The broker responded with ${labels.join()}.`;
      this.#report({ tone: 'warn', text: `A write to partition ${partition} was rejected`, reason });
    }
  }

  #report(note: Note): void {
    const entry = { ...note, id: (this.#timeline[0]?.id ?? 0) + 1, elapsedMs: this.elapsedMs };
    this.#timeline = [entry, ...this.#timeline].slice(0, maxTimelineEntries);
  }
}

/** The applications that consume the topic as one group. Each runs on its own host. */
import type { Consumer, Kafka } from '@tidelog/client';
import { errorMessage } from '@tidelog/base';
import type { Note } from './core/narration.ts';
import { maxVisibleRecords, topic, type GroupName } from './core/settings.ts';
import type { ConsumerView } from './core/view.ts';
import type { Simulation } from './simulation.ts';

interface Member {
  readonly name: string;
  readonly kafka: Kafka;
  readonly consumer: Consumer;
  readonly recent: string[];
}

export class ConsumerGroup {
  readonly name: GroupName;
  readonly #simulation: Simulation;
  readonly #report: (note: Note) => void;
  readonly #members = new Map<string, Member>();
  #started = 0;

  constructor(name: GroupName, simulation: Simulation, report: (note: Note) => void) {
    this.name = name;
    this.#simulation = simulation;
    this.#report = report;
  }

  /** True once the group has had a member. */
  get exists(): boolean {
    return this.#started > 0;
  }

  get consumers(): ConsumerView[] {
    return Array.from(this.#members.values(), ({ name, consumer, recent }) => ({
      name,
      hasJoined: (consumer.groupMetadata?.epoch ?? 0) > 0,
      partitions: consumer.assignment.get(topic)?.toSorted((a, b) => a - b) ?? [],
      recent: [...recent],
    }));
  }

  addConsumer(): void {
    const name = `${this.name}-${++this.#started}`;
    const kafka = this.#simulation.connect(name);
    const consumer = kafka.consumer({ group: this.name, topics: [topic], from: 'earliest', commitIntervalMs: 1000 });
    const member = { name, kafka, consumer, recent: [] };
    this.#members.set(name, member);
    this.#report({ tone: 'quiet', text: `You started ${name}` });
    this.#run(member).catch((error: unknown) => {
      this.#report({ tone: 'bad', text: `${name} failed`, reason: errorMessage(error) });
    });
  }

  stopConsumer(name: string): void {
    this.#members.get(name)?.consumer.stop();
    this.#members.delete(name);
    this.#report({ tone: 'quiet', text: `You stopped ${name}` });
  }

  /** Makes every consumer read its partitions again from the start. */
  replay(): void {
    for (const { consumer } of this.#members.values()) {
      for (const partition of consumer.assignment.get(topic) ?? []) consumer.seek(topic, partition, 'earliest');
    }
    this.#report({ tone: 'quiet', text: `You moved ${this.name} to the earliest offsets` });
  }

  async #run({ name, kafka, consumer, recent }: Member): Promise<void> {
    try {
      await consumer.run(({ value }) => {
        recent.push(String(value));
        if (recent.length > maxVisibleRecords) recent.shift();
      });
    } finally {
      this.#members.delete(name);
      await kafka.close();
    }
  }
}

/** Applications that keep offsets outside the cluster, so that a migration breaks them if it changes offsets. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Kafka } from '@tidelog/client';
import { must } from '@tidelog/base';
import { expect, onTestFailed } from 'vitest';
import { BackgroundProcess } from './background-process.ts';
import { JavaProgram } from './java-program.ts';
import { pollOptions } from './timeouts.ts';

interface Cluster {
  readonly bootstrap: string;
  readonly kafka: Kafka;
}

const hosts = ['host-1', 'host-2'];

/** Runs Visits.java on two hosts, which keep their state directories. */
export class VisitsApplication implements Disposable {
  readonly #program = new JavaProgram('Visits');
  readonly #clientSettings: Readonly<Record<string, string>>;
  /** The reports for all visits so far. */
  readonly #expected: string[] = [];

  constructor(clientSettings: Readonly<Record<string, string>>) {
    this.#clientSettings = clientSettings;
  }

  /** Creates the topics. The table's topic does not start at offset 0. */
  async prepare({ kafka }: Cluster): Promise<void> {
    await kafka.admin.createTopics({
      'shop.visits': { partitions: 1 },
      'shop.reports': { partitions: 1 },
      'shop.plans': { partitions: 1, config: { 'cleanup.policy': 'compact,delete' } },
    });
    await changePlan(kafka, 'trial');
    await kafka.admin.deleteRecords({ 'shop.plans': { 0: 50 } });
  }

  /** Runs the hosts sequentially, so that each must restore the other's changes, and checks all reports so far. */
  async runAndCheck(cluster: Cluster): Promise<void> {
    const { kafka } = cluster;
    await using producer = kafka.producer();
    for (const host of hosts) {
      const plan = `plan-${this.#expected.length}`;
      await changePlan(kafka, plan);
      using instance = this.#start(cluster, host);
      onTestFailed(() => console.log(instance.output));
      for (let visit = 0; visit < 3; visit++) {
        await producer.send('shop.visits', { value: 'ada' });
        this.#expected.push(`${this.#expected.length + 1} ${plan}`);
        await expect
          .poll(async () => (await reportsOn(kafka)).length, pollOptions)
          .toBeGreaterThanOrEqual(this.#expected.length);
      }
      instance.kill('SIGTERM');
      await instance.exited;
      expect(await reportsOn(kafka)).toEqual(this.#expected);
    }
  }

  deleteStateDirectories(): void {
    for (const host of hosts) rmSync(join(this.#program.directory, host), { recursive: true });
  }

  [Symbol.dispose](): void {
    this.#program[Symbol.dispose]();
  }

  #start({ bootstrap }: Cluster, host: string): BackgroundProcess {
    const directory = join(this.#program.directory, host);
    const settings = { ...this.#clientSettings, 'bootstrap.servers': bootstrap, 'state.dir': directory };
    const lines = Object.entries(settings).map((entry) => entry.join('='));
    writeFileSync(`${directory}.properties`, lines.join('\n'));
    const [program, ...args] = this.#program.command(`${directory}.properties`);
    return new BackgroundProcess({ program: must(program), args });
  }
}

/** Other users follow the change, so that a position that skips it is still within the log. */
async function changePlan(kafka: Kafka, plan: string): Promise<void> {
  await using producer = kafka.producer({ transactionalId: 'plans' });
  const others = Array.from({ length: 100 }, (_, index) => ({ key: `user-${index}`, value: plan }));
  await producer.transaction((transaction) => transaction.send('shop.plans', [{ key: 'ada', value: plan }, ...others]));
}

async function reportsOn(kafka: Kafka): Promise<string[]> {
  await using consumer = kafka.consumer({ topics: ['shop.reports'], stopAtEnd: true });
  return await Array.fromAsync(consumer, ({ value }) => String(value));
}

/** A sink for `shop.orders` that stores its offsets with its rows, and uses no group. */
export class OrderSink {
  readonly #rows: string[] = [];
  #offsets: Record<number, number> = {};

  get rows(): readonly string[] {
    return this.#rows;
  }

  /** Stores the records from its offsets on, except for the last ones of each partition. */
  async read({ kafka }: Cluster, { leaving = 0 } = {}): Promise<void> {
    await using consumer = kafka.consumer({ topics: ['shop.orders'], stopAtEnd: true });
    const records = await Array.fromAsync(consumer);
    for (const [partition, all] of Map.groupBy(records, (record) => record.partition)) {
      const unread = all.filter(({ offset }) => offset >= (this.#offsets[partition] ?? 0));
      for (const { offset, value } of unread.slice(0, unread.length - leaving)) {
        this.#rows.push(String(value));
        this.#offsets[partition] = offset + 1;
      }
    }
  }

  async exportOffsets({ kafka }: Cluster, group: string): Promise<void> {
    await kafka.admin.alterConsumerGroupOffsets(group, { 'shop.orders': this.#offsets });
  }

  async importOffsets({ kafka }: Cluster, group: string): Promise<void> {
    const committed = await kafka.admin.committedOffsets(group);
    this.#offsets = { ...must(committed['shop.orders']) };
  }
}

/** Installs and runs the shop's services, and acts as its customers. */
import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '@tidelog/base';
import { expect } from 'vitest';
import { packAll } from '../../../../scripts/release/pack.ts';
import { install, root } from '../support/installed-packages.ts';
import { waitTimeoutMs } from '../support/timeouts.ts';
import type { Environment, Order, Receipt } from './services/environment.ts';
import type { ShopCluster } from './shop-cluster.ts';
import type { Timeline } from './timeline.ts';

type Service = 'checkout' | 'sales' | 'billing' | 'mailer';

const servicesFolder = 'test/conformance/src/shop/services';
const instancesOf = (service: Service): string[] => [`${service}-1`, `${service}-2`];

/** Each item with its price in cents. */
export const catalog = Array.from({ length: 40 }, (_, index) => ({ item: `item-${index}`, price: 199 + 50 * index }));

/** Creates a project with the services and the packed packages, and returns its path. */
export async function installShop(directory: string): Promise<string> {
  const project = join(directory, 'shop');
  const tarballs = await packAll(join(directory, 'release'), (name) => name !== '@tidelog/testing');
  install(
    project,
    [...tarballs].map(([name, file]) => (name === '@tidelog/kafkajs' ? `kafkajs@file:${file}` : file)),
  );
  for (const folder of [servicesFolder, 'examples/stateful-processing']) {
    cpSync(join(root, folder), join(project, folder), { recursive: true });
    writeFileSync(join(project, folder, 'package.json'), '{"type":"module"}');
  }
  return project;
}

export class Shop implements Disposable {
  /** The correct receipt for each order so far. The index is the order's ID. */
  readonly expected: Receipt[] = [];
  /** The receipts that the customers have received, by order ID. */
  readonly received = new Map<number, Receipt>();
  readonly #project: string;
  readonly #cluster: ShopCluster;
  readonly #timeline: Timeline;
  readonly #running = new Map<string, ChildProcess>();
  /** The checkout instances that accept orders. */
  readonly #checkouts = new Map<string, Environment['release']>();
  #baskets = 0;
  #traffic: NodeJS.Timeout | undefined;

  constructor(project: string, cluster: ShopCluster, timeline: Timeline) {
    this.#project = project;
    this.#cluster = cluster;
    this.#timeline = timeline;
  }

  /** Starts or replaces the two instances of each service, one instance of a service at a time. */
  async deploy(release: Environment['release'], ...services: readonly Service[]): Promise<void> {
    const roll = async (service: Service): Promise<void> => {
      for (const instance of instancesOf(service)) {
        await this.#stop(instance);
        await this.#start(service, instance, release);
      }
    };
    await Promise.all(services.map(roll));
  }

  async stop(...services: readonly Service[]): Promise<void> {
    await Promise.all(services.flatMap(instancesOf).map((instance) => this.#stop(instance)));
  }

  /** Places ten orders per second until `close` is called. */
  open(): void {
    this.#traffic = setInterval(() => this.order(3), 300);
  }

  async close(): Promise<void> {
    clearInterval(this.#traffic);
    await this.awaitReceipts();
  }

  /** Sends orders to the next checkout instance. */
  order(count: number): void {
    const [instance, release] = must([...this.#checkouts][this.#baskets++ % this.#checkouts.size]);
    const orders = Array.from({ length: count }, (): Order => {
      const id = this.expected.length;
      const { item, price } = must(catalog[id % catalog.length]);
      const address = `${id} Harbor Road`.padEnd(500);
      const order = { id, item, quantity: 1 + (id % 7), address, ...(release === 2 && { coupon: `coupon-${id}` }) };
      this.expected.push({ ...order, cents: price * order.quantity });
      return order;
    });
    must(this.#running.get(instance)?.stdin).write(`${JSON.stringify(orders)}\n`);
  }

  /** Waits until each order that was placed before this call has its receipt. */
  async awaitReceipts(): Promise<void> {
    let missing = [...this.expected.keys()];
    await this.#until(
      () => (missing = missing.filter((id) => !this.received.has(id))).length === 0,
      () => `${missing.length} orders have no receipt, starting with order ${missing[0]}`,
    );
  }

  [Symbol.dispose](): void {
    clearInterval(this.#traffic);
    for (const child of this.#running.values()) child.kill('SIGKILL');
  }

  async #start(service: Service, instance: string, release: Environment['release']): Promise<void> {
    const { processes, registryUrls } = this.#cluster;
    const brokers = processes.bootstrap.split(',');
    const environment: Environment = {
      instance,
      release,
      brokers,
      registryUrls,
      username: service,
      password: `${service}-secret`,
    };
    const env = { SHOP: JSON.stringify(environment) };
    const child = fork(join(servicesFolder, `${service}-main.ts`), {
      cwd: this.#project,
      env,
      execArgv: [],
      silent: true,
    });
    this.#running.set(instance, child);
    must(child.stdin).on('error', (error) => this.#timeline.warn(instance, error.message));
    createInterface(must(child.stdout)).on('line', (line) => this.#timeline.note(instance, line));
    createInterface(must(child.stderr)).on('line', (line) => this.#timeline.warn(instance, line));
    let hasStarted = false;
    child.on('message', (message: 'started' | Receipt) => {
      if (message === 'started') hasStarted = true;
      else if (this.received.has(message.id)) this.#timeline.warn(instance, `sent receipt ${message.id} again`);
      else this.received.set(message.id, message);
    });
    await this.#until(
      () => hasStarted,
      () => `${instance} did not start`,
    );
    this.#timeline.note(instance, `started release ${release}`);
    if (service === 'checkout') this.#checkouts.set(instance, release);
  }

  async #stop(instance: string): Promise<void> {
    const child = this.#running.get(instance);
    if (child === undefined) return;
    this.#timeline.note(instance, 'stopping');
    this.#checkouts.delete(instance);
    child.stdin?.end();
    if (child.kill('SIGTERM')) await once(child, 'close', { signal: AbortSignal.timeout(waitTimeoutMs) });
    this.#running.delete(instance);
    expect.soft(child.exitCode, `the exit code of ${instance}`).toBe(0);
  }

  /** Fails immediately if a service has exited by itself, which not even a fault may cause. */
  async #until(isDone: () => boolean, problem: () => string): Promise<void> {
    for (const deadline = Date.now() + waitTimeoutMs; !isDone(); await sleep(100)) {
      if (Date.now() > deadline) throw new Error(problem());
      for (const [instance, { killed, connected }] of this.#running) {
        if (!killed && !connected) throw new Error(`${instance} has exited, and ${problem()}`);
      }
    }
  }
}

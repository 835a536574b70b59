/** Registries on a shared in-memory topic and in virtual time. */
import { NodeTimers, SeededRandom, silentLogger, type Timers } from '@tidelog/base';
import { VirtualTime } from '@tidelog/base/testing';
import { onTestFinished } from 'vitest';
import { schemaJobs } from '../formats/schema-jobs.ts';
import type { SchemaWorker } from '../formats/schema-thread.ts';
import type { Permissions } from '../messages.ts';
import type { RegistryWorld } from '../registry-log.ts';
import { SchemaRegistryApi } from '../schema-registry-api.ts';
import { MemoryStore, MemoryTopic, type Faults } from './memory-store.ts';

/** A world whose clock jumps to the next timer whenever no promise can make progress. */
export class TestRegistryWorld implements RegistryWorld {
  readonly random = new SeededRandom(1);
  readonly #time = new VirtualTime({ minDelayMs: 0 });
  readonly clock = this.#time.clock;
  readonly timers: Timers = {
    after: (delayMs, callback) => {
      this.#real.endOfTurn(() => this.#tick());
      return this.#time.timers.after(delayMs, callback);
    },
    endOfTurn: (callback) => this.#real.endOfTurn(callback),
  };
  readonly #real = new NodeTimers();

  advance(ms: number): void {
    this.#time.work(ms);
    this.#tick();
  }

  /** Only `advance` reaches a timer that is more than ten seconds away. */
  #tick(): void {
    this.#time.fireNext(this.clock.monotonic() + 10_000);
  }
}

/** Runs the worker's jobs in this thread, so that the order of events depends only on the seed. */
export const inlineWorker: SchemaWorker = {
  call: (name, ...args) => Reflect.apply(schemaJobs[name], undefined, args) as Promise<never>,
  stop: () => Promise.resolve(),
  close: () => Promise.resolve(),
};

export interface Caller {
  readonly principal: string;
  readonly permissions: Permissions;
}

const admin: Caller = { principal: 'User:admin', permissions: { onTopic: () => true, altersCluster: () => true } };

/** Returns a principal without ALTER on the cluster. A grant is `OPERATION topic`, or a topic for all operations. */
export function tenant(name: string, ...grants: string[]): Caller {
  const onTopic = (operation: string, topic: string): boolean =>
    ['*', topic, `${operation} ${topic}`].some((grant) => grants.includes(grant));
  return { principal: `User:${name}`, permissions: { onTopic, altersCluster: () => false } };
}

export interface TestRegistry {
  readonly api: SchemaRegistryApi;
  readonly topic: MemoryTopic;
  readonly world: TestRegistryWorld;
  readonly faults: Faults;
  /** Sends a request such as `GET /subjects`, and returns the parsed body. A string body is sent unchanged. */
  // oxlint-disable-next-line typescript/no-explicit-any -- the tests assert the shape of each response
  readonly call: (line: string, body?: unknown, caller?: Caller) => Promise<any>;
}

export function startRegistry(
  options: { topic?: MemoryTopic; world?: TestRegistryWorld; worker?: SchemaWorker } = {},
): TestRegistry {
  const { topic = new MemoryTopic(), world = new TestRegistryWorld(), worker = inlineWorker } = options;
  const store = new MemoryStore(topic);
  const api = new SchemaRegistryApi({ store, world, worker, logger: silentLogger });
  onTestFinished(() => api.close());
  const call = async (line: string, body: unknown = '', caller = admin): Promise<unknown> => {
    const [method = '', url = ''] = line.split(' ');
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    return JSON.parse((await api.handle({ method, url, body: text, ...caller })).body);
  };
  return { api, topic, world, faults: store.faults, call };
}

/** Returns the body of a request for an Avro record. A field is a name, for an int, or a complete definition. */
export function record(name: string, ...fields: (string | object)[]): { schema: string } {
  const definitions = fields.map((field) => (typeof field === 'string' ? { name: field, type: 'int' } : field));
  return { schema: JSON.stringify({ type: 'record', name, fields: definitions }) };
}

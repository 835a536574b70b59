/** Compares generated calls for a few IDs with a sequential model, while the leader and the network fail. */
import { must, SeededRandom } from '@tidelog/base';
import { json, type CallOptions, type Queue } from '@tidelog/client';
import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
const ids = range(6).map((index) => `job-${index}`);
const dueAt = (value: number): number => 4e12 + value;
const patient = { timeoutMs: 200_000 };

class Model {
  readonly jobs = new Map<string, { value: number; dueAt: number }>();
  readonly schedules = new Map<string, number>();

  add(id: string, value: number, replace: boolean) {
    const isDuplicate = this.jobs.has(id) && !replace;
    if (!isDuplicate) this.jobs.set(id, { value, dueAt: dueAt(value) });
    return { id, isDuplicate };
  }
}

/** Makes one call, and returns it with the result that the model expects. */
type Call = (queue: Queue, model: Model, id: string, value: number) => [Promise<unknown>, unknown];

const add =
  (replace: boolean): Call =>
  (queue, model, id, value) => [
    queue.add(value, { id, replace, at: dueAt(value), ...patient }),
    model.add(id, value, replace),
  ];
const addBulk =
  (replace: boolean): Call =>
  (queue, model, first, value) => {
    const jobs = [first, ids[value % ids.length] ?? first].map((id) => ({ id, value, at: dueAt(value) }));
    return [queue.addBulk(jobs, { replace, ...patient }), jobs.map(({ id }) => model.add(id, value, replace))];
  };
const calls: Call[] = [
  add(false),
  add(true),
  addBulk(false),
  addBulk(true),
  (queue, model, id) => [queue.cancel(id, patient), model.jobs.delete(id) ? 'delayed' : undefined],
  (queue, model, id, value) => {
    const job = model.jobs.get(id);
    if (job !== undefined) job.dueAt = dueAt(value);
    return [queue.reschedule(id, { at: dueAt(value), ...patient }), job !== undefined];
  },
  (queue, model, id, value) => {
    model.schedules.set(id, 1e9 + value);
    return [queue.schedule(id, value, { everyMs: 1e9 + value, ...patient }), undefined];
  },
  (queue, model, id) => [queue.unschedule(id, patient), model.schedules.delete(id)],
];

test.each(range(4))('calls take effect once and in call order: seed %i', async (seed) => {
  const random = new SeededRandom(seed);
  const cluster = new LinkedCluster(3);
  const kafka = cluster.client('application');
  const serialize = (value: unknown) => {
    if (value === 'invalid') return cluster.sleep(1).then(() => Promise.reject(new Error('cannot serialize')));
    const text = Buffer.from(JSON.stringify(value));
    return random.below(3) === 0 ? cluster.sleep(random.below(200)).then(() => text) : text;
  };
  const queue: Queue = kafka.queue('jobs', { value: { ...json(), serialize } });
  const model = new Model();
  const hosts = ['n1', 'n2', 'n3'];
  const links = hosts.map((host) => cluster.shape('application', host, { rttMs: 20, mbitPerSecond: 1000 }));
  const fault = async (): Promise<void> => {
    const leader = kafka.cluster.metadata.image.leaderOf('jobs', 0)?.nodeId ?? 1;
    const node = cluster.sim.nodes[leader - 1];
    const link = links[leader - 1]?.back;
    const isKill = random.below(3) > 0;
    if (isKill) node?.kill();
    else link?.cut();
    await cluster.sleep(isKill ? 500 + random.below(12_000) : 35_000);
    if (isKill) node?.start();
    else link?.heal();
  };
  /** A call that is withdrawn while it waits for an earlier one must neither take effect nor release the later ones. */
  const withdraw = (id: string): Promise<unknown> => {
    const controller = new AbortController();
    const options: CallOptions = random.below(2) === 0 ? { signal: controller.signal } : { timeoutMs: 1 };
    const call = random.below(2) === 0 ? queue.cancel(id, options) : queue.add(-1, { id, replace: true, ...options });
    controller.abort();
    return expect(call).rejects.toThrow();
  };
  await cluster.run(async () => {
    await cluster.sleep(5000);
    for (let round = 0, value = 0; round < 4; round++) {
      const made: [Promise<unknown>, unknown][] = [];
      const others: Promise<unknown>[] = range(random.below(2) * 250).map((index) => queue.cancel(`${index}`, patient));
      others.push(cluster.sleep(random.below(150)).then(fault));
      for (let run = 0; run < 16; run++) {
        const id = must(ids[random.below(ids.length)]);
        const call = must(calls[random.below(calls.length)]);
        if (call === calls[0])
          others.push(expect(queue.add('invalid', { id, ...patient })).rejects.toThrow('serialize'));
        for (let left = 1 + random.below(5); left > 0; left--) made.push(call(queue, model, id, value++));
        if (call === calls[2]) others.push(withdraw(id));
        if (random.below(4) === 0) await cluster.sleep(random.below(40));
      }
      expect(await Promise.all(made.map(([result]) => result))).toEqual(made.map(([, expected]) => expected));
      await Promise.all(others);
      const jobs = await Promise.all(ids.map((id) => queue.get(id)));
      expect(jobs.map((job) => job && { value: job.value, dueAt: job.dueAt })).toEqual(
        ids.map((id) => model.jobs.get(id)),
      );
      const { schedules } = await queue.listSchedules();
      expect(new Map(schedules.map(({ id, everyMs }) => [id, everyMs]))).toEqual(model.schedules);
      await cluster.sleep(5000);
    }
    expect(kafka.health().problems).toEqual([]);
  }, 1_000_000);
});

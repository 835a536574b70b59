/**
 * Runs the jobs of queues.long.ts until it is killed, and appends a line to a file for each completed job.
 * Usage: queue-worker.ts BOOTSTRAP QUEUE FILE
 */
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '@tidelog/client';

export interface TestJob {
  readonly number: number;
  readonly behavior: 'succeeds' | 'failsOnce' | 'failsAlways' | 'killsWorker';
  readonly notBefore: number;
}

const [bootstrap = '', name = '', file = ''] = process.argv.slice(2);
const queue = new Kafka(bootstrap).queue<TestJob>(name, { attempts: 3, backoff: { baseMs: 100 } });
const worker = queue.work(
  async ({ value: { number, behavior, notBefore }, attempt, id, createdAt }) => {
    if (number < 0) return appendFileSync(`${file}.scheduled`, `${id} ${createdAt}\n`);
    const isEarly = Date.now() < notBefore;
    if (behavior === 'killsWorker') process.kill(process.pid, 'SIGKILL');
    await sleep(number % 20);
    if (behavior === 'failsAlways' || (behavior === 'failsOnce' && attempt === 1)) throw new Error(behavior);
    appendFileSync(file, `${String(isEarly ? 'early' : number).padStart(6)}\n`);
  },
  { concurrency: 50, lockMs: 5000, onFailed: () => undefined },
);
await worker.closed;

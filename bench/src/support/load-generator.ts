import { logEndOffset } from '@tidelog/harness';
import type { LoadJob, LoadResult } from '../programs/load.ts';
import { ChildProgram } from './child-program.ts';
import type { LiveBroker } from './live-broker.ts';
import { startWork, type Work } from './work.ts';

type Server = Pick<LiveBroker, 'pid' | 'port'>;

/** Runs programs/load.ts, which sends prebuilt requests and does not decode the responses. */
export class LoadGenerator implements Disposable {
  readonly #program = new ChildProgram('load.ts');

  /** Runs a job. The result counts the bytes of the batches and the CPU time of the server. */
  async run({ pid, port }: Server, job: Omit<LoadJob, 'port'>): Promise<Work & Pick<LoadResult, 'records'>> {
    const endWork = startWork([pid]);
    const { bytes, records, seconds } = await this.#program.run<LoadResult>({ ...job, port } satisfies LoadJob);
    return { ...endWork(bytes, seconds), records };
  }

  /** Runs a produce job on partition 0 and checks that the broker has appended every record. */
  async produce(broker: Server & Pick<LiveBroker, 'connection'>, job: Omit<LoadJob, 'port' | 'kind'>) {
    const before = await logEndOffset(broker.connection, job.topic);
    const work = await this.run(broker, { ...job, kind: 'produce' });
    const appended = (await logEndOffset(broker.connection, job.topic)) - before;
    if (appended !== work.records)
      throw new Error(`topic ${job.topic} received ${appended} of ${work.records} records`);
    return work;
  }

  [Symbol.dispose](): void {
    this.#program[Symbol.dispose]();
  }
}

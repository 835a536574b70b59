import { logEndOffset } from '@tidelog/harness';
import type { LoadJob, LoadResult } from '../programs/load.ts';
import { ChildProgram } from './child-program.ts';
import type { LiveBroker } from './live-broker.ts';
import { startWork, type Work } from './work.ts';

/** Runs programs/load.ts, which sends prebuilt requests and does not decode the responses. */
export class LoadGenerator implements Disposable {
  readonly #program = new ChildProgram('load.ts');

  /** Produces to an empty topic. The result counts the bytes of the batches and the CPU time of the broker. */
  async produce(
    { pid, port, connection }: LiveBroker,
    job: Omit<LoadJob, 'port'>,
  ): Promise<Work & Pick<LoadResult, 'records'>> {
    const endWork = startWork([pid]);
    const { bytes, records, seconds } = await this.#program.run<LoadResult>({ ...job, port } satisfies LoadJob);
    const appended = await logEndOffset(connection, job.topic);
    if (appended !== records) throw new Error(`topic ${job.topic} received ${appended} of ${records} records`);
    return { ...endWork(bytes, seconds), records };
  }

  [Symbol.dispose](): void {
    this.#program[Symbol.dispose]();
  }
}

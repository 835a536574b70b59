/**
 * Verifies that a consumer at the end of a log is served from the tail cache: steady producing and consuming causes no
 * file reads.
 */
import { connectTo, createTopics, firstAcknowledgedRecord } from '@tidelog/harness';
import type { LoadJob, LoadResult } from '../programs/load.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { resultOf } from '../support/result.ts';
import { scrape } from '../support/scrape.ts';

const fileReads = 'tidelog_log_file_reads_total';
const shape = { recordBytes: 1024, requestBytes: 16 << 10 };

export const tail: Benchmark = {
  name: 'tail',
  description: 'file reads caused by a consumer at the end of the log (expected: none)',
  async run({ rounds }) {
    await using broker = await prepareBroker(tidelog);
    using producer = new ChildProgram('load.ts');
    using consumer = new ChildProgram('load.ts');
    broker.spawn();
    const connection = connectTo(broker.port);
    await firstAcknowledgedRecord(connection, 'warm');
    const reads: number[] = [];
    const rates: number[] = [];
    for (let round = 0; round < rounds; round++) {
      const topic = `tail-${round}`;
      await createTopics(connection, [{ name: topic, partitions: 1 }]);
      const before = await scrape(broker.httpPort, fileReads);
      const job = { port: broker.port, topic, shape, requests: 4000 };
      const produce: LoadJob = { ...job, kind: 'produce', inFlight: 16, perSecond: 2000 };
      const fetch: LoadJob = { ...job, kind: 'fetch', inFlight: 1 };
      const [, { bytes, seconds }] = await Promise.all([
        producer.run<LoadResult>(produce),
        consumer.run<LoadResult>(fetch),
      ]);
      reads.push((await scrape(broker.httpPort, fileReads)) - before);
      rates.push(bytes / (1 << 20) / seconds);
    }
    connection.close();
    const part = 'tail';
    return [
      resultOf({ part, name: 'consume throughput while producing', unit: 'MiB/s', values: rates }),
      resultOf({
        part,
        name: 'file reads',
        unit: 'reads',
        values: reads,
        goals: [{ kind: 'atMost', value: 0, of: 'figure' }],
      }),
    ];
  },
};

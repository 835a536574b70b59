/** Measures the commit latency of small transactions, compared with Apache Kafka. */
import type { NodeProcess } from '@tidelog/harness';
import type { TransactResult } from '../programs/transact.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareBroker } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { cpuSeconds } from '../support/process-stats.ts';
import { products, ProductSamples } from '../support/products.ts';
import { resultOf } from '../support/result.ts';
import { quantileOf } from '../support/statistics.ts';
import { waitUntilIdle } from '../support/wait-until-idle.ts';
import { jobFor, started, warmUp } from './transactions.ts';

/**
 * How many times per round the benchmark switches between the two brokers. Frequent switching makes background load
 * affect both equally.
 */
const slicesPerRound = 5;
const commitsPerSlice = { isTransactional: true, groups: 400, recordsPerGroup: 10, recordBytes: 100 };

export const commits: Benchmark = {
  name: 'commits',
  description: 'transaction commit latency, compared with Apache Kafka',
  async run(context) {
    await using brokers = new AsyncDisposableStack();
    using program = new ChildProgram('transact.ts');
    const running: NodeProcess[] = [];
    for (const product of products(context, 'commits')) {
      running.push(await started(brokers.use(await prepareBroker(product))));
    }
    for (const broker of running) await program.run(jobFor(broker, { isTransactional: true, ...warmUp }));
    const rounds = new ProductSamples<readonly number[]>();
    for (let round = 0; round < context.rounds; round++) {
      const commitMs = running.map(() => [] as number[]);
      for (let slice = 0; slice < slicesPerRound; slice++) {
        for (const [i, broker] of running.entries()) {
          await waitUntilIdle(() => running.reduce((sum, { pid }) => sum + cpuSeconds(pid), 0));
          const result = await program.run<TransactResult>(jobFor(broker, commitsPerSlice));
          commitMs[i]?.push(...result.commitMs);
        }
      }
      for (const [i, broker] of running.entries()) rounds.add(broker.runtime.name, commitMs[i] ?? []);
      context.note(`round ${round + 1} of ${context.rounds}`);
    }
    return [0.5, 0.99].map((quantile) => {
      const { values, against } = rounds.results((commitMs) => quantileOf(commitMs, quantile));
      return resultOf({
        part: 'commits',
        name: `commit, p${quantile * 100}`,
        unit: 'ms',
        values,
        against,
        goals: against === undefined ? [] : [{ kind: 'atMost', value: 0.5, of: 'ratio' }],
      });
    });
  },
};

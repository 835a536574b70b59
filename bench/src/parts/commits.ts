/** Measures the commit latency of small transactions, compared with Apache Kafka. */
import type { NodeProcess } from '@tidelog/harness';
import type { TransactResult } from '../programs/transact.ts';
import { prepareBroker } from '../support/broker-process.ts';
import { figureOf } from '../support/figure.ts';
import { Forked } from '../support/forked.ts';
import type { Part } from '../support/part.ts';
import { cpuSeconds } from '../support/process-facts.ts';
import { products, Turns } from '../support/products.ts';
import { quantileOf } from '../support/statistics.ts';
import { untilQuiet } from '../support/until-quiet.ts';
import { orderOf, started, warmUp } from './transactions.ts';

/** The brokers alternate several times per round, so that background load affects both equally. */
const turnsPerRound = 5;
const commitsOfTurn = { isTransactional: true, groups: 400, recordsPerGroup: 10, recordBytes: 100 };

export const commits: Part = {
  name: 'commits',
  about: 'transaction commit latency, compared with Apache Kafka',
  async run(context) {
    await using brokers = new AsyncDisposableStack();
    using program = new Forked('transact.ts');
    const running: NodeProcess[] = [];
    for (const product of products(context, 'commits')) {
      running.push(await started(brokers.use(await prepareBroker(product))));
    }
    for (const broker of running) await program.ask(orderOf(broker, { isTransactional: true, ...warmUp }));
    const rounds = new Turns<readonly number[]>();
    for (let round = 0; round < context.rounds; round++) {
      const commitMs = running.map(() => [] as number[]);
      for (let turn = 0; turn < turnsPerRound; turn++) {
        for (const [i, broker] of running.entries()) {
          await untilQuiet(() => running.reduce((sum, { pid }) => sum + cpuSeconds(pid), 0));
          const result = await program.ask<TransactResult>(orderOf(broker, commitsOfTurn));
          commitMs[i]?.push(...result.commitMs);
        }
      }
      for (const [i, broker] of running.entries()) rounds.add(broker.runtime.name, commitMs[i] ?? []);
      context.note(`round ${round + 1} of ${context.rounds}`);
    }
    return [0.5, 0.99].map((quantile) => {
      const { values, against } = rounds.figures((commitMs) => quantileOf(commitMs, quantile));
      return figureOf({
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

/**
 * Checks that the final replica comparison detects differences. Each test makes a follower differ from its leader in a
 * way that no client can observe.
 */
import type { Replica } from '@tidelog/broker';
import { offsetsTopic } from '@tidelog/base';
import { expect, test } from 'vitest';
import { onceSeen, redefine, wrap, type Mutation } from '../mutations/mutating.ts';
import { runSeed } from '../run-seed.ts';
import { stateTopic } from '../transactions/state-topic.ts';
import { ledgerTopic } from '../transactions/transaction-settings.ts';

type Bug = Pick<Mutation, 'name' | 'breaks' | 'apply'>;

function followerOf(topic: string): (replica: Replica) => Replica | undefined {
  return (replica) => (replica.topic === topic && replica.role === 'follower' ? replica : undefined);
}

const bugs: readonly Bug[] = [
  {
    name: 'a follower has no aborted transactions',
    breaks: ['aborted transactions differ from markers'],
    apply: (cluster) =>
      onceSeen(
        cluster,
        (replica) => followerOf(ledgerTopic)(replica)?.log,
        (log) => wrap(log, 'abortedTransactions', () => () => []),
      ),
  },
  {
    name: "a follower's last stable offset never advances",
    breaks: ['last stable offsets differ'],
    apply: (cluster) =>
      onceSeen(cluster, followerOf(offsetsTopic), (replica) => redefine(replica, 'lastStableOffset', () => 0)),
  },
  {
    name: 'a follower has lost the latest transaction states',
    breaks: ['replicas differ'],
    apply: (cluster) =>
      onceSeen(cluster, followerOf(stateTopic), (replica) => {
        // Otherwise the check of the log start offset would report the bug first.
        cluster.deletedRecords.allowBelow(`${stateTopic}-${replica.partition}`, Infinity);
        return redefine(replica, 'logStartOffset', () => replica.logEndOffset);
      }),
  },
];

test.each(bugs)('detects that $name', { timeout: 600_000 }, async (bug) => {
  const mutation: Mutation = {
    ...bug,
    faults: [],
    settings: (others) => ({ ...others, brokers: 3, replicationFactor: 3, transactions: 'new' }),
  };
  const { violation, state } = await runSeed({ seed: 1, faultMs: 3000, mutation });
  expect(violation, state).toMatchObject({ invariant: bug.breaks[0] });
});

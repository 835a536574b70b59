/** Runs Apache Kafka's admin tools against a three-node cluster while its brokers stop and restart. */
import { tidelogCommand, type ProcessCluster } from '@tidelog/harness';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { java } from '../support/java.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { startCluster } from '../support/start-cluster.ts';
import { pollOptions } from '../support/timeouts.ts';

let cluster: ProcessCluster;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 3, settings: { 'min.insync.replicas': 2 } });
});

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
});

async function createTopic(name: string, partitions: number): Promise<void> {
  const what = ['--topic', name, '--partitions', String(partitions), '--replication-factor', '3'];
  await runProgram(tidelogCommand('topics', 'create', '--bootstrap-server', cluster.bootstrap, ...what));
}

describe("Apache Kafka's tools", requireTools('kafka'), () => {
  const quorum = async (...what: string[]): Promise<string> =>
    await runProgram(
      java('org.apache.kafka.tools.MetadataQuorumCommand', '--bootstrap-server', cluster.bootstrap, ...what),
    );

  test('describe --status shows the leader, and a new leader after it is killed', async () => {
    const leaderOf = (text: string): number => Number(/^LeaderId:\s+(\d+)/m.exec(text)?.[1]);
    const before = await quorum('describe', '--status');
    expect(before).toMatch(/^ClusterId:\s+conformance-cluster-01w/m);
    expect(before).toMatch(/^CurrentVoters:.*"id": 1.*"id": 2.*"id": 3/m);
    const leader = cluster.node(leaderOf(before));
    await leader.signal('SIGKILL');
    const others = [1, 2, 3].filter((id) => id !== leader.nodeId);
    const request = async (): Promise<number> => leaderOf(await quorum('describe', '--status'));
    await expect.poll(request, pollOptions).toBeOneOf(others);
    leader.spawn();
    await leader.ready();
  });

  test('describe --replication lists three voters that are caught up', async () => {
    const described = async (): Promise<unknown> => {
      const lines = (await quorum('describe', '--replication')).trim().split('\n').slice(1);
      const voters = lines.map((line) => line.trim().split(/\s+/));
      return {
        ids: voters.map(([id = '']) => id).toSorted(),
        keepUp: voters.every(([, , , lag]) => Number(lag) < 10),
        statuses: voters.map((columns) => columns.at(-1) ?? '').toSorted(),
      };
    };
    // Poll, because the most recently restarted node may still be catching up.
    await expect.poll(described, pollOptions).toEqual({
      ids: ['1', '2', '3'],
      keepUp: true,
      statuses: ['Follower', 'Follower', 'Leader'],
    });
  });

  test('topics --describe shows the ISR shrinking and expanding as a broker restarts', async () => {
    await createTopic('described', 3);
    const describeTopic = async (): Promise<string[]> => {
      const command = java(
        'org.apache.kafka.tools.TopicCommand',
        '--bootstrap-server',
        cluster.bootstrap,
        '--describe',
        '--topic',
        'described',
      );
      const text = await runProgram(command);
      return [...text.matchAll(/Isr: ([\d,]*)/g)].map(([, isr = '']) =>
        isr
          .split(',')
          .toSorted((a, b) => Number(a) - Number(b))
          .join(','),
      );
    };
    // Poll, because the broker that the tool queries may receive the metadata later than the others.
    const all = ['1,2,3', '1,2,3', '1,2,3'];
    await expect.poll(describeTopic, pollOptions).toEqual(all);
    const node = cluster.node(2);
    await node.signal('SIGTERM');
    await expect.poll(describeTopic, pollOptions).toEqual(['1,3', '1,3', '1,3']);
    node.spawn();
    await node.ready();
    await expect.poll(describeTopic, pollOptions).toEqual(all);
  });
});

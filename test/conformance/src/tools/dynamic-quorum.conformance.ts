/**
 * Tests `tidelog storage format` and `tidelog cluster quorum` with a dynamic quorum. The quorum starts with one
 * controller, grows to three, and then removes the first.
 */
import { clusterId, ProcessCluster, tidelogCommand } from '@tidelog/harness';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runProgram } from '../support/run-program.ts';
import { pollOptions } from '../support/timeouts.ts';

let cluster: ProcessCluster;

const tidelog = (...args: string[]): Promise<string> => runProgram(tidelogCommand(...args));

const quorum = (via: number, ...args: string[]): Promise<string> =>
  tidelog('cluster', 'quorum', ...args, '--bootstrap-server', cluster.node(via).bootstrap);

const voterKeyOf = async (id: number): Promise<string[]> => {
  const info = await tidelog('storage', 'info', '-c', cluster.node(id).propertiesFile, '--json');
  const [found] = JSON.parse(info) as { directoryId: string }[];
  return ['--controller-id', String(id), '--controller-directory-id', found?.directoryId ?? ''];
};

const describe = async (): Promise<{ leaderId: number; voters: number[] }> => {
  const text = await quorum(2, 'describe', '--json');
  const { leaderId, voters } = JSON.parse(text) as { leaderId: number; voters: { nodeId: number }[] };
  return { leaderId, voters: voters.map(({ nodeId }) => nodeId) };
};

beforeAll(async () => {
  cluster = await ProcessCluster.prepare({ brokers: 3 });
  const servers = cluster.nodes.map(({ host, controllerPort }) => `${host}:${controllerPort}`).join(',');
  for (const node of cluster.nodes) {
    node.configure({ 'controller.quorum.voters': undefined, 'controller.quorum.bootstrap.servers': servers });
    await node.format(node.nodeId === 1 ? '--standalone' : '--no-initial-controllers');
  }
  await cluster.startAll();
});

afterAll(() => cluster[Symbol.asyncDispose]());

test('formatting a dynamic quorum controller requires a choice of initial voters', async () => {
  const properties = cluster.node(1).propertiesFile;
  const withoutFlag = tidelog('storage', 'format', '-c', properties, '-t', clusterId, '--ignore-formatted');
  await expect(withoutFlag).rejects.toThrow('specify --standalone or --initial-controllers');
});

test('controllers can be added to the quorum, and the leader can be removed', async () => {
  await expect.poll(describe, pollOptions).toEqual({ leaderId: 1, voters: [1] });
  for (const id of [2, 3]) {
    const { controllerPort } = cluster.node(id);
    const endpoint = ['--endpoint', `CONTROLLER://127.0.0.1:${controllerPort}`];
    await quorum(3, 'add-controller', ...(await voterKeyOf(id)), ...endpoint);
  }
  await expect.poll(async () => (await describe()).voters, pollOptions).toEqual([1, 2, 3]);
  await quorum(2, 'remove-controller', ...(await voterKeyOf(1)));
  const left = async (): Promise<unknown> => {
    const { leaderId, voters } = await describe();
    return { voters, isLed: voters.includes(leaderId) };
  };
  await expect.poll(left, pollOptions).toEqual({ voters: [2, 3], isLed: true });
  // The removed voter still works as a broker.
  await tidelog('topics', 'create', '--topic', 't', '--bootstrap-server', cluster.node(1).bootstrap);
});

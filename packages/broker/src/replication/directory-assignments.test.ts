import { createNodeWorld, randomUuid, silentLogger } from '@tidelog/base';
import { DirectoryId } from '@tidelog/metadata';
import type { ControllerChannel } from '@tidelog/net';
import type { AssignReplicasToDirs, RequestOf, ResponseOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { until } from '../testing/client.ts';
import { DirectoryAssignments } from './directory-assignments.ts';

test('thousands of directory assignments are sent in consecutive batches without a backoff', async () => {
  const world = createNodeWorld();
  const reported: number[][] = [];
  const controller: ControllerChannel = {
    send: (api, request) => {
      const { directories } = request as unknown as RequestOf<typeof AssignReplicasToDirs>;
      reported.push(directories.flatMap(({ topics }) => topics).flatMap(({ partitions }) => partitions.map(indexOf)));
      return Promise.resolve({ errorCode: 0, directories: [] } as unknown as ResponseOf<typeof api>);
    },
  };
  const assignments = new DirectoryAssignments({
    world,
    logger: silentLogger,
    controller,
    nodeId: 1,
    brokerEpoch: () => 1,
  });
  const topicId = randomUuid(world.random);
  const directoryId = randomUuid(world.random);
  for (let partition = 0; partition < 2400; partition++) assignments.report({ topicId, partition, directoryId });
  await until(() => reported.flat().length === 2400, 'the last report', 1500);
  expect(Math.max(...reported.map(({ length }) => length))).toBeLessThanOrEqual(500);
  expect(reported.flat()).toEqual(Array.from({ length: 2400 }, (_, partition) => partition));
  assignments.close();
});

test('a replica with a disk problem is reported to the controller without a backoff', async () => {
  const world = createNodeWorld();
  const delaysMs: number[] = [];
  const after: typeof world.timers.after = (delayMs, task) => {
    delaysMs.push(delayMs);
    return world.timers.after(delayMs, task);
  };
  const replica = { topicId: randomUuid(world.random), partition: 0 };
  let requests = 0;
  const controller: ControllerChannel = {
    send: (api) => {
      if (++requests === 1) assignments.report({ ...replica, directoryId: DirectoryId.DEGRADED });
      return Promise.resolve({ errorCode: 0, directories: [] } as unknown as ResponseOf<typeof api>);
    },
  };
  const assignments = new DirectoryAssignments({
    world: { ...world, timers: { after, endOfTurn: (task) => world.timers.endOfTurn(task) } },
    logger: silentLogger,
    controller,
    nodeId: 1,
    brokerEpoch: () => 1,
  });
  assignments.report({ ...replica, directoryId: randomUuid(world.random) });
  await until(() => requests === 2, 'the second report');
  expect(delaysMs).toEqual([]);
  assignments.close();
});

function indexOf({ partitionIndex }: { readonly partitionIndex: number }): number {
  return partitionIndex;
}

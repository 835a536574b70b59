import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { Kafka } from '@tidelog/client';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';

test("control characters in a group ID reach neither the command's tables nor its messages", async () => {
  await using cluster = await createCluster();
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ orders: {} });
  await kafka.admin.alterConsumerGroupOffsets('own-\u001b]0;title\u0007\u009b2J\nError: forged', {
    orders: 'earliest',
  });
  const command = ['groups', 'describe', '--all-groups', '--bootstrap-server', cluster.bootstrap];
  const main = `${import.meta.dirname}/../main.ts`;
  const { stdout, stderr } = await promisify(execFile)(process.execPath, ['--conditions=source', main, ...command]);
  const escaped = String.raw`own-\u001b]0;title\u0007\u009b2J\u000aError: forged`;
  expect(stdout).toContain(escaped);
  expect(stderr).toContain(`Consumer group '${escaped}' has no active members`);
});

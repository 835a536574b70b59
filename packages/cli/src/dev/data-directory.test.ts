import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createNodeWorld } from '@tidelog/core';
import { formatStorage } from '@tidelog/server';
import { expect, onTestFinished, test } from 'vitest';
import { brokerDirectory, findCluster } from './data-directory.ts';

test('an existing cluster is detected even if its first broker has no data', () => {
  const data = mkdtempSync(join(tmpdir(), 'tidelog-dev-'));
  onTestFinished(() => rmSync(data, { recursive: true }));
  expect(findCluster(data)).toBeUndefined();
  const { disk, random } = createNodeWorld();
  const second = brokerDirectory(data, 2);
  formatStorage({ disk, random, logDirs: [second], nodeId: 2, clusterId: 'ours' });
  const voters = 'controller.quorum.voters=1@localhost:9093,2@localhost:9095';
  writeFileSync(join(second, 'server.properties'), `${voters}\nlisteners=PLAINTEXT://127.0.0.1:9094\n`);
  expect(findCluster(data)).toMatchObject({ clusterId: 'ours', brokers: 2 });
});

import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createNodeWorld } from '@tidelog/base';
import { formatStorage } from '@tidelog/server';
import { expect, onTestFinished, test } from 'vitest';
import { explainDeniedAccess } from '../support/denied-access.ts';
import { brokerDirectory, createDirectories, findCluster } from './data-directory.ts';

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

const unprivilegedUserId = 65_534;

/** Returns the error that `action` throws. Root can write to any directory, so it switches to another user first. */
function errorWithoutRoot(action: () => void): unknown {
  const isRoot = process.geteuid?.() === 0;
  if (isRoot) process.seteuid?.(unprivilegedUserId);
  try {
    return action();
  } catch (error) {
    return error;
  } finally {
    if (isRoot) process.seteuid?.(0);
  }
}

test.skipIf(process.platform === 'win32')('an unwritable data directory is reported with the user ID and a fix', () => {
  const data = mkdtempSync(join(tmpdir(), 'tidelog-dev-'));
  onTestFinished(() => rmSync(data, { recursive: true }));
  chmodSync(data, 0o555);
  const error = errorWithoutRoot(() => createDirectories(data, 1));
  expect(explainDeniedAccess(error)?.message).toMatch(/broker-1 is not writable .*user ID \d+.*chown -R \d+/);
});

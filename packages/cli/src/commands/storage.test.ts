import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createNodeWorld } from '@tidelog/base';
import { readIdentity } from '@tidelog/server';
import { Command } from 'commander';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { addStorage } from './storage.ts';

let directory: string;

beforeEach(() => {
  vi.spyOn(console, 'log').mockReturnValue(undefined);
  directory = mkdtempSync(join(tmpdir(), 'tidelog-storage-'));
  const settings = {
    'process.roles': 'broker,controller',
    'node.id': 1,
    'controller.quorum.voters': '1@localhost:9093',
    listeners: 'PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093',
    'controller.listener.names': 'CONTROLLER',
    'log.dirs': join(directory, 'data'),
  };
  const lines = Object.entries(settings).map(([key, value]) => `${key}=${value}\n`);
  writeFileSync(join(directory, 'server.properties'), lines.join(''));
});

afterEach(() => {
  vi.restoreAllMocks();
  rmSync(directory, { recursive: true });
});

async function format(...flags: string[]): Promise<string | undefined> {
  const program = new Command();
  addStorage(program);
  const args = ['storage', 'format', '-t', 'cluster', '-c', join(directory, 'server.properties'), ...flags];
  await program.parseAsync(args, { from: 'user' });
  return readIdentity(createNodeWorld().disk, join(directory, 'data'))?.clusterId;
}

test('format accepts feature levels that equal the defaults of a new cluster', async () => {
  expect(await format('--release-version', '4.4', '--ignore-formatted')).toBe('cluster');
  expect(await format('-g', '-f', 'kraft.version=0', '-f', 'group.version=1')).toBe('cluster');
});

test.each([
  [['-r', '4.0'], 'a new cluster always starts with metadata.version 33, not 25'],
  [['-f', 'kraft.version=1'], 'a new cluster always starts with kraft.version 0, not 1'],
  [['-t', ''], '--cluster-id is empty'],
  [['-f', 'tide.version=1'], 'unknown feature tide.version'],
  [['-S', 'SCRAM-SHA-1=[name=alice,password=secret]'], 'invalid --add-scram value'],
])('format rejects unsupported options and formats nothing: %s', async (flags, message) => {
  await expect(format(...flags)).rejects.toThrow(message);
  expect(readIdentity(createNodeWorld().disk, join(directory, 'data'))).toBeUndefined();
});

test('SCRAM users from a failed format are not carried over to the next one', async () => {
  const user = ['--add-scram', 'SCRAM-SHA-256=[name=alice,password=secret]'];
  await expect(format('--standalone', ...user)).rejects.toThrow('controller.quorum.voters defines a static quorum');
  await format();
  expect(readdirSync(join(directory, 'data'))).toEqual(['meta.properties']);
});

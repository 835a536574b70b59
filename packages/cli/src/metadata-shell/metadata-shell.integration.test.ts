import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { createNodeWorld, silentLogger } from '@tidelog/base';
import { readImage } from '@tidelog/server';
import { expect, test } from 'vitest';
import { FormattedNodes } from '../testing/formatted-nodes.ts';
import { MetadataShell } from './core/shell.ts';

test('the metadata of a running node can be browsed as a tree, with secrets redacted', async () => {
  await using nodes = await FormattedNodes.create(1);
  await nodes.format(1, '--standalone');
  await nodes.start(1);
  await using kafka = new Kafka(nodes.brokerAddress(1));
  await kafka.admin.createTopics({ orders: { partitions: 2, config: { 'retention.ms': 1000 } } });
  await kafka.admin.alterUserScramCredentials({ alice: { password: 'hush' } });
  const secret = 'listener.name.plaintext.ssl.key.password';
  await kafka.admin.alterConfig({ broker: 1 }, { [secret]: 'hush-key' });
  const directory = join(nodes.logDir(1), '__cluster_metadata-0');
  const shell = new MetadataShell(readImage(createNodeWorld().disk, silentLogger, { directory }));
  const run = (line: string): string => shell.run(line.split(' '));

  expect(run('ls /topics/byName')).toBe('orders');
  run('cd topics/byName/orders');
  expect(run('pwd')).toBe('/topics/byName/orders');
  expect(run('ls partitions')).toBe('0\n1');
  expect(JSON.parse(run('cat partitions/1'))).toMatchObject({ leader: 1, isr: [1] });
  expect(run('cat /configs/TOPIC:orders/retention.ms')).toBe('"1000"');
  expect(run(`cat /configs/BROKER:1/${secret}`)).toBe('"[hidden]"');
  expect(run('cat /')).not.toContain('hush-key');
  expect(run('cat /scram')).not.toMatch(/[A-Za-z0-9+/]{20}|"data"/);
  expect(run('find leaderEp')).toBe(
    '/topics/byName/orders/partitions/0/leaderEpoch\n/topics/byName/orders/partitions/1/leaderEpoch',
  );
  expect(shell.complete('cat part')).toEqual([['partitions'], 'part']);
  expect(shell.complete('ls /topics/byN')).toEqual([['/topics/byName'], '/topics/byN']);

  run('cd ../..');
  expect(run('ls')).toBe('byName\nbyId');
  expect(() => run('cat byName/bills')).toThrow('no such file or directory: /topics/byName/bills');
  expect(() => run('cd byName/orders/name')).toThrow('is not a directory');
  expect(() => run('rm byName')).toThrow('unknown command rm. Available commands:');
});

test('a directory without a metadata log is rejected with a hint', () => {
  const read = (): unknown => readImage(createNodeWorld().disk, silentLogger, { directory: import.meta.dirname });
  expect(read).toThrow("specify a node's __cluster_metadata-0 directory");
});

/**
 * Runs the commands of docs/operate/erasing-data.md on a backed-up cluster and its mirror, with the default delays.
 * It then searches every file of the nodes and every object in the bucket for the erased bytes.
 */
import { execFile, spawn } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { Kafka } from '@tidelog/client';
import { replicationSettings } from '@tidelog/config';
import { must, shellWord, silentLogger } from '@tidelog/base';
import { ProcessCluster, repositoryRoot, tidelogCommand } from '@tidelog/harness';
import { expect, test } from 'vitest';

const minute = 60_000;
/** The tombstone must outlast a restart and two reassignments, also on a busy machine. */
const tombstoneMs = 6 * minute;
/** The topic keeps a compaction deadline of a minute instead of the guide's day. */
const guide = readFileSync(join(repositoryRoot, 'docs/operate/erasing-data.md'), 'utf8').replace(
  'max.compaction.lag.ms=1d',
  'max.compaction.lag.ms=1m',
);
const erased = ['alice', 'erased-address', 'erased-order', 'erased-visit'];
const kept = ['kept-address', 'kept-order'];

/** Polls until a deadline of the guide, with an extra minute for a busy machine. */
const until = (deadline: number) => ({ timeout: Math.max(0, deadline - Date.now()) + minute, interval: 5000 });

async function tidelog(...words: readonly string[]): Promise<string> {
  const { program, args } = tidelogCommand(...words);
  return (await promisify(execFile)(program, args, { maxBuffer: Infinity, timeout: 3 * minute })).stdout;
}

function run({ bootstrap }: ProcessCluster, command: string): Promise<string> {
  return tidelog(...command.split(' '), '--bootstrap-server', bootstrap);
}

/** Runs the commands in a section of the guide, and returns their output. */
async function follow(cluster: ProcessCluster, heading: string): Promise<string> {
  const block = must(new RegExp(`## ${heading}\n.*?\`\`\`sh\n(.*?)\`\`\``, 's').exec(guide)?.[1]);
  const { program, args } = tidelogCommand();
  const command = [program, ...args].map(shellWord).join(' ');
  const definition = `tidelog() { ${command} "$@" --bootstrap-server ${cluster.bootstrap}; }`;
  return (await promisify(execFile)('sh', ['-ec', `${definition}\n${block}`])).stdout;
}

/** Returns the brokers whose replica of `people` is compacted up to the end offset. */
async function compactedOn(cluster: ProcessCluster): Promise<number[]> {
  const output = await follow(cluster, 'Verifying the compaction');
  const endOffset = must(/^people:0:(\d+)$/m.exec(output)?.[1]);
  const rows = output.matchAll(/people-0 +(\d+) .* (\S+) +\//g);
  return [...rows].filter(([, , cleanOffset]) => cleanOffset === endOffset).map(([, broker]) => Number(broker));
}

/** Returns the erased and kept texts that occur in any file below the directory. */
async function textsIn(directory: string): Promise<string[]> {
  try {
    const entries = await readdir(directory, { recursive: true, withFileTypes: true });
    const paths = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
    const files = await Array.fromAsync(paths, (path) => readFile(path));
    return [...erased, ...kept].filter((text) => files.some((file) => file.includes(text)));
  } catch (error) {
    // A node has renamed or removed a file during the search.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return await textsIn(directory);
    throw error;
  }
}

async function consumed(cluster: ProcessCluster, topic: string): Promise<string[]> {
  const records = await run(cluster, `consume ${topic} --from-beginning --exit --json`);
  return [...erased, ...kept].filter((text) => records.includes(text));
}

async function writeRecords({ bootstrap }: ProcessCluster): Promise<void> {
  await using kafka = new Kafka({ brokers: bootstrap, logger: silentLogger });
  await kafka.admin.createTopics({
    people: { partitions: 1, config: { 'cleanup.policy': 'compact', 'delete.retention.ms': tombstoneMs } },
    orders: { partitions: 1, config: { 'segment.bytes': 1024 * 1024 } },
    visits: { partitions: 3 },
  });
  const producer = kafka.producer({ compression: 'none' });
  // Concurrent writes to several partitions go through the journal.
  await Promise.all([
    producer.send('people', { key: 'alice', value: 'erased-address' }),
    producer.send('people', { key: 'bob', value: 'kept-address' }),
    producer.send(
      'orders',
      Array.from({ length: 1000 }, () => ({ value: 'erased-order'.padEnd(600) })),
    ),
    ...[0, 1, 2].map((partition) => producer.send('visits', { partition, value: 'erased-visit' })),
  ]);
  // This record starts a new segment.
  await producer.send('orders', { value: 'kept-order'.padEnd(600_000) });
}

test('the guide erases a key, a range of offsets and a topic everywhere', { timeout: 30 * minute }, async () => {
  using bucket = mkdtempDisposableSync(join(tmpdir(), 'tidelog-bucket-'));
  const settings = { 'remote.storage.url': pathToFileURL(bucket.path).href };
  await using source = await ProcessCluster.start({ brokers: 3, settings: { ...replicationSettings(3), ...settings } });
  await using target = await ProcessCluster.start({ brokers: 1, settings: replicationSettings(1) });
  await writeRecords(source);
  const { program, args } = tidelogCommand('mirror', '--from', source.bootstrap, '--to', target.bootstrap);
  using _mirror = spawn(program, args, { stdio: 'inherit' });
  const nodes = [...source.nodes, ...target.nodes].map(({ directory }) => directory);
  for (const directory of [bucket.path, ...nodes])
    await expect.poll(() => textsIn(directory), until(Date.now() + minute)).toEqual([...erased, ...kept]);

  // One broker misses all three deletions, and the compaction.
  await source.node(3).signal('SIGTERM');
  await follow(source, 'A key');
  for (const cluster of [source, target]) {
    await follow(cluster, 'A range of offsets');
    expect(await consumed(cluster, 'orders')).toEqual(['kept-order']);
    await follow(cluster, 'A topic');
  }
  await expect.poll(() => compactedOn(source), until(Date.now() + 2.5 * minute)).toEqual([1, 2]);
  expect(await consumed(source, 'people')).toEqual(['alice', 'kept-address']);
  source.node(3).spawn();
  await source.node(3).ready();
  const deletedAt = Date.now();
  await expect.poll(() => compactedOn(source), until(deletedAt)).toEqual([1, 2, 3]);
  await expect.poll(() => compactedOn(target), until(deletedAt)).toHaveLength(1);

  // A new replica copies the tombstone, and must remove it too.
  for (const factor of [2, 3]) await run(source, `topics alter people --replication-factor ${factor}`);
  await expect.poll(() => compactedOn(source), until(Date.now())).toEqual([1, 2, 3]);
  expect(await consumed(source, 'people')).toEqual(['alice', 'kept-address']);
  await expect.poll(() => consumed(source, 'people'), until(deletedAt + tombstoneMs)).toEqual(['kept-address']);

  await follow(source, 'The bucket and the backup');
  const shortenedAt = Date.now();
  for (const directory of nodes)
    await expect.poll(() => textsIn(directory), { ...until(deletedAt + 6 * minute), message: directory }).toEqual(kept);
  expect(await run(source, 'doctor')).not.toContain('stray');
  const config = ['-c', source.node(1).propertiesFile];
  const oldestTime = async (): Promise<number | undefined> => {
    const history = await tidelog('backup', 'history', '--json', ...config);
    return (JSON.parse(history) as { periods: { from: number }[] }).periods[0]?.from;
  };
  await expect.poll(oldestTime, { timeout: 10 * minute, interval: 30_000 }).toBeGreaterThan(shortenedAt + 5 * minute);
  expect(await textsIn(bucket.path)).toEqual(kept);
  expect(await tidelog('backup', 'verify', ...config)).toContain('The backup is intact');
});

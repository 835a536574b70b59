/** Tests byte-exact round trips with kcat (librdkafka) for every codec. With --all, it also kills the only broker. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ProcessCluster } from '@tidelog/harness';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { digestOf, writeLines } from './support/records.ts';
import { requireTools } from './support/requirements.ts';
import { runProgram } from './support/run-program.ts';
import { scaled } from './support/scale.ts';
import { startCluster } from './support/start-cluster.ts';

const count = scaled(20_000, 1_000_000);
const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

describe('kcat', requireTools('kcat'), () => {
  const bootstrap = inject('bootstrap');
  let directory: string;
  let input: string;
  let digest: string;

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'tidelog-kcat-'));
    input = join(directory, 'input');
    digest = writeLines(input, count);
  });

  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  test.each(codecs)('records round-trip unchanged with compression %s', async (codec) => {
    const topic = `kcat-${codec}`;
    await runProgram({
      program: 'kcat',
      args: ['-b', bootstrap, '-P', '-t', topic, '-p', '0', '-z', codec, '-l', input],
    });
    const stdout = join(directory, `${topic}.out`);
    await runProgram({ program: 'kcat', args: consumeAllArgs(bootstrap, topic), stdout });
    expect(digestOf(stdout)).toBe(digest);
    rmSync(stdout);
  });

  test.each(scaled([], codecs))(
    'a broker crash while producing with %s does not lose, duplicate or reorder acknowledged records',
    async (codec) => {
      await using cluster = await startCluster({ brokers: 1 });
      const node = cluster.node(1);
      const topic = `killed-${codec}`;
      const stderrFile = join(directory, `${topic}.err`);
      // kcat exits when its only broker dies. Until then, -v -v -v makes it log every acknowledged offset.
      const args = ['-b', cluster.bootstrap, '-P', '-t', topic, '-p', '0', '-z', codec, '-l', '-v', '-v', '-v'];
      const flags = ['-X', 'enable.idempotence=true', '-X', 'linger.ms=2'];
      const producing = runProgram({
        program: 'kcat',
        args: [...args, ...flags, input],
        stderr: stderrFile,
        mayFail: true,
      });
      await waitForRecords(cluster, topic);
      await node.signal('SIGKILL');
      await producing;
      node.spawn();
      await node.ready();
      const acknowledged = lastAcknowledged(stderrFile);
      const stdout = join(directory, `${topic}.out`);
      await runProgram({ program: 'kcat', args: consumeAllArgs(cluster.bootstrap, topic), stdout });
      const found = readFileSync(stdout);
      const lines = found.reduce((sum, byte) => sum + (byte === 10 ? 1 : 0), 0);
      expect(acknowledged).toBeGreaterThan(0);
      expect(lines).toBeGreaterThan(acknowledged);
      expect(readFileSync(input).subarray(0, found.length).equals(found)).toBe(true);
    },
  );
});

function consumeAllArgs(bootstrap: string, topic: string): string[] {
  return ['-b', bootstrap, '-C', '-t', topic, '-p', '0', '-o', 'beginning', '-e', '-q'];
}

function lastAcknowledged(path: string): number {
  const text = readFileSync(path, 'utf8');
  let last = -1;
  for (const match of text.matchAll(/delivered .*\(offset (\d+)\)/g)) last = Math.max(last, Number(match[1]));
  return last;
}

/** Waits until a twentieth of the records has been written. */
async function waitForRecords(cluster: ProcessCluster, topic: string): Promise<void> {
  for (;;) {
    const args = ['-b', cluster.bootstrap, '-Q', '-t', `${topic}:0:-1`];
    const response = await runProgram({ program: 'kcat', args }).catch(() => '');
    if (Number(/offset (\d+)/.exec(response)?.[1] ?? 0) > count / 20) return;
  }
}

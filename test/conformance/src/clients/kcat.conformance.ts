/** Tests byte-exact round trips with kcat (librdkafka) for every codec. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { digestOf, writeLines } from '../support/records.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { scaled } from '../support/scale.ts';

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
    // The leader of a new topic can reject the first batch and accept the second. Only an idempotent producer keeps its
    // order then. Even with max.in.flight=1, librdkafka has queued the second request before it retries the first.
    await runProgram({
      program: 'kcat',
      args: ['-b', bootstrap, '-P', '-t', topic, '-p', '0', '-z', codec, '-X', 'enable.idempotence=true', '-l', input],
    });
    const stdout = join(directory, `${topic}.out`);
    await runProgram({ program: 'kcat', args: consumeAllArgs(bootstrap, topic), stdout });
    expect(digestOf(stdout)).toBe(digest);
    rmSync(stdout);
  });
});

function consumeAllArgs(bootstrap: string, topic: string): string[] {
  return ['-b', bootstrap, '-C', '-t', topic, '-p', '0', '-o', 'beginning', '-e', '-q'];
}

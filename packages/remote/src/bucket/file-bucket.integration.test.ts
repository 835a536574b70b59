import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const threadCounts = ['4', '16'];

/** Runs statements in a process of its own, because opening a pipe blocks a thread of the pool permanently. */
function runWithPipes(threads: string, statements: string): string {
  const cwd = mkdtempSync(join(tmpdir(), 'hung-volume-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const name of ['bucket', 'data']) mkdirSync(join(cwd, name));
  execFileSync('mkfifo', ['bucket/pipe', 'pipe'], { cwd });
  writeFileSync(join(cwd, 'certificate'), 'content');
  const program = `
    import { writeSync } from 'node:fs';
    import { createNodeWorld, syncAncestors } from ${JSON.stringify(import.meta.resolve('@tidelog/base'))};
    import { FileBucket } from ${JSON.stringify(import.meta.resolve('./file-bucket.ts'))};
    const world = createNodeWorld();
    const { disk } = world;
    const root = process.cwd();
    disk.isolate(root + '/data', () => {});
    ${statements}
    writeSync(1, 'completed');
    process.kill(process.pid, 'SIGKILL');
  `;
  const env = { ...process.env, UV_THREADPOOL_SIZE: threads };
  const options = { cwd, env, encoding: 'utf8', timeout: 50_000, killSignal: 'SIGKILL' } as const;
  return spawnSync(process.execPath, ['--conditions=source', '--input-type=module', '-e', program], options).stdout;
}

test.for(threadCounts)('with %s threads, a hung bucket does not delay other files', (threads, { skip }) => {
  skip(process.platform === 'win32', 'needs mkfifo: run the test on Linux or macOS');
  const statements = `
    new FileBucket(world, root + '/bucket');
    for (let i = 0; i < 50; i++) void disk.openAsync(root + '/bucket/pipe', 'read');
    await disk.readFileAsync(root + '/certificate');
  `;
  expect(runWithPipes(threads, statements)).toBe('completed');
});

test.for(threadCounts)(
  "with %s threads, a hung mount point does not delay the syncs of a log directory's ancestors",
  (threads, { skip }) => {
    skip(process.platform === 'win32', 'needs mkfifo: run the test on Linux or macOS');
    const statements = `
      for (let i = 0; i < 50; i++) void disk.openAsync(root + '/pipe', 'read');
      await syncAncestors(disk, root + '/data');
    `;
    expect(runWithPipes(threads, statements)).toBe('completed');
  },
);

/** The systems that the benchmarks of job queues compare. */
import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@tidelog/testing';
import type { BenchmarkContext } from './benchmark.ts';
import { ChildProgram } from './child-program.ts';

/** A server and the client process that uses it. */
export interface QueueSystem {
  readonly name: string;
  readonly serverPid: number;
  readonly client: ChildProgram;
}

/** Starts Redis and a BullMQ client. Returns undefined if Redis is not installed. */
export async function startRedis(
  stack: AsyncDisposableStack,
  { skip }: BenchmarkContext,
): Promise<QueueSystem | undefined> {
  if (spawnSync('redis-server', ['--version']).status !== 0) {
    skip('the comparison with BullMQ: redis-server is not installed');
    return undefined;
  }
  const directory = mkdtempSync(join(tmpdir(), 'redis-'));
  const port = String((await freePorts(1))[0]);
  const flags = ['--bind', '127.0.0.1', '--port', port, '--dir', directory, '--appendonly', 'yes', '--save', ''];
  const redis = spawn('redis-server', flags, { stdio: ['ignore', 'pipe', 'inherit'] });
  stack.defer(() => void redis.kill('SIGKILL'));
  await new Promise<void>((resolve, reject) => {
    redis.stdout.on('data', (text) => String(text).includes('Ready to accept connections') && resolve());
    redis.once('exit', () => reject(new Error('redis-server exited')));
  });
  const client = stack.use(new ChildProgram('queue-client.ts', ['bullmq', port]));
  return { name: 'BullMQ', serverPid: redis.pid ?? 0, client };
}

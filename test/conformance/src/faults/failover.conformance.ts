/**
 * Produces acks=all records with kcat to three broker processes while each broker is killed and restarted. The topic
 * must then contain exactly the acknowledged records.
 */
import { createReadStream, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { tidelogCommand, type NodeProcess, type ProcessCluster } from '@tidelog/harness';
import { Metadata } from '@tidelog/protocol';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { RawClient } from '../support/raw-client.ts';
import { writeLines } from '../support/records.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { scaled } from '../support/scale.ts';
import { startCluster } from '../support/start-cluster.ts';

const count = scaled(50_000, 1_000_000);

let cluster: ProcessCluster;
let directory: string;

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'tidelog-failover-'));
  cluster = await startCluster({ brokers: 3, settings: { 'min.insync.replicas': 2 } });
});

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true, force: true });
});

async function createTopic(name: string, partitions: number): Promise<void> {
  const what = ['--topic', name, '--partitions', String(partitions), '--replication-factor', '3'];
  await runProgram(tidelogCommand('topics', 'create', '--bootstrap-server', cluster.bootstrap, ...what));
}

/** Returns, for each partition, whether the node's own metadata lists it in the ISR. */
async function inSyncWith({ nodeId, port }: NodeProcess): Promise<boolean[]> {
  const client = new RawClient(port);
  await client.opened();
  const response = await client.request(Metadata, 12, {
    topics: [{ name: 'failover' }],
    allowAutoTopicCreation: false,
  });
  client.socket.destroy();
  return (response?.topics[0]?.partitions ?? []).map(({ isrNodes }) => isrNodes.includes(nodeId));
}

/** Yields the bytes in four parts. After each part, waits for one of the given promises before it continues. */
async function* inQuarters(
  bytes: Buffer,
  waits: readonly PromiseWithResolvers<void>[],
): AsyncGenerator<Buffer, void, undefined> {
  const size = Math.ceil(bytes.length / 4);
  for (let i = 0; i < 4; i++) {
    yield bytes.subarray(i * size, (i + 1) * size);
    await waits[i]?.promise;
  }
}

async function linesOf(path: string): Promise<string[]> {
  const lines: string[] = [];
  for await (const line of createInterface({ input: createReadStream(path) })) lines.push(line);
  return lines;
}

describe('kcat', requireTools('kcat'), () => {
  test('a consumer reads exactly the acknowledged records after each broker was killed', async () => {
    await createTopic('failover', 3);
    const input = join(directory, 'input');
    writeLines(input, count);
    const stderrFile = join(directory, 'stderr');
    const safe = ['-X', 'acks=all', '-X', 'enable.idempotence=true', '-X', 'message.timeout.ms=500000'];
    // The queue is small relative to the input, so that records are in flight during every fault.
    const pace = ['-X', 'linger.ms=5', '-X', 'queue.buffering.max.messages=5000', '-X', 'batch.num.messages=500'];
    const args = ['-b', cluster.bootstrap, '-P', '-E', '-t', 'failover', ...safe, ...pace, '-v', '-v', '-v'];
    const ended = new AbortController();
    const killed = [1, 2, 3].map(() => Promise.withResolvers<void>());
    // Give kcat a quarter of the input at first, and another quarter after each of the first three kills. This ensures
    // that kcat is still producing during those kills, however fast the machine is.
    const quarters = inQuarters(readFileSync(input), killed);
    const producing = runProgram({ program: 'kcat', args, input: quarters, stderr: stderrFile }).finally(() =>
      ended.abort(),
    );
    producing.catch(() => undefined);
    let kills = 0;
    for (let round = 0; round < 3 || !ended.signal.aborted; round++) {
      const node = cluster.node((round % 3) + 1);
      await sleep(500);
      if (round >= 3 && ended.signal.aborted) break;
      kills += ended.signal.aborted ? 0 : 1;
      await node.signal('SIGKILL');
      killed[round]?.resolve();
      await sleep(500);
      node.spawn();
      await node.ready();
      // A node must be in every ISR by the time it reports ready, because a rolling restart then stops the next node.
      expect(await inSyncWith(node), 'the node is ready but not in the ISR').toEqual([true, true, true]);
    }
    await producing;
    expect(kills).toBeGreaterThanOrEqual(3);
    const acknowledged = new Set<string>();
    for (const line of await linesOf(stderrFile)) {
      const match = /delivered to partition (\d+) \(offset (\d+)\)/.exec(line);
      if (match !== null) acknowledged.add(`${match[1]} ${match[2]}`);
    }
    const output = join(directory, 'output');
    const all = ['-b', cluster.bootstrap, '-C', '-t', 'failover', '-o', 'beginning', '-e', '-q', '-f', '%p %o %s\\n'];
    await runProgram({ program: 'kcat', args: all, stdout: output });
    const values: string[] = [];
    let unacknowledged = 0;
    for (const line of await linesOf(output)) {
      const [partition, offset, ...value] = line.split(' ');
      if (!acknowledged.delete(`${partition} ${offset}`)) unacknowledged++;
      values.push(value.join(' '));
    }
    console.log(`cluster records=${values.length} kills=${kills} unacknowledged=${unacknowledged}`);
    expect(acknowledged.size, 'acknowledged records are missing').toBe(0);
    expect(unacknowledged, 'unacknowledged records are in the log').toBe(0);
    const missing = new Set(await linesOf(input));
    expect(values.length).toBe(missing.size);
    for (const value of values) missing.delete(value);
    expect(missing.size, 'sent records are missing').toBe(0);
  });
});

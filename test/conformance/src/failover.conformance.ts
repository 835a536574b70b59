/**
 * Three broker processes and an outside client: acks=all records from kcat while each broker in turn is killed and
 * started again, read back as exactly what was acknowledged.
 */
import { createReadStream, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { findKcat, tidelogCommand, type NodeProcess, type ProcessCluster } from '@tidelog/harness';
import { Metadata } from '@tidelog/protocol';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { RawClient } from './support/raw-client.ts';
import { writeLines } from './support/records.ts';
import { scaled } from './support/scale.ts';
import { runProgram } from './support/shell.ts';
import { startCluster } from './support/start-cluster.ts';

const kcat = findKcat();
if (typeof kcat !== 'string' && process.env['CI'] === 'true') throw new Error(kcat.missing);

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

/** Whether the node is in sync with each partition, as it sees that itself. */
async function inSyncWith({ nodeId, port }: NodeProcess): Promise<boolean[]> {
  const client = new RawClient(port);
  await client.opened();
  const answer = await client.ask(Metadata, 12, { topics: [{ name: 'failover' }], allowAutoTopicCreation: false });
  client.socket.destroy();
  return (answer?.topics[0]?.partitions ?? []).map(({ isrNodes }) => isrNodes.includes(nodeId));
}

/** Each quarter but the first only after another promise. */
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

describe.skipIf(typeof kcat !== 'string')('kcat', () => {
  test('reads back exactly what was acknowledged while each broker in turn was killed', async () => {
    await createTopic('failover', 3);
    const input = join(directory, 'input');
    writeLines(input, count);
    const said = join(directory, 'said');
    const safe = ['-X', 'acks=all', '-X', 'enable.idempotence=true', '-X', 'message.timeout.ms=500000'];
    // A queue that is short against the input, so that the faults meet records on their way.
    const pace = ['-X', 'linger.ms=5', '-X', 'queue.buffering.max.messages=5000', '-X', 'batch.num.messages=500'];
    const args = ['-b', cluster.bootstrap, '-P', '-E', '-t', 'failover', ...safe, ...pace, '-v', '-v', '-v'];
    const ended = new AbortController();
    const killed = [1, 2, 3].map(() => Promise.withResolvers<void>());
    // However fast the machine is: there is a quarter left to send after each of the first three kills.
    const quarters = inQuarters(readFileSync(input), killed);
    const producing = runProgram({ program: 'kcat', args, input: quarters, stderr: said }).finally(() => ended.abort());
    producing.catch(() => undefined);
    let kills = 0;
    for (let turn = 0; turn < 3 || !ended.signal.aborted; turn++) {
      const node = cluster.node((turn % 3) + 1);
      await sleep(500);
      if (turn >= 3 && ended.signal.aborted) break;
      kills += ended.signal.aborted ? 0 : 1;
      await node.signal('SIGKILL');
      killed[turn]?.resolve();
      await sleep(500);
      node.spawn();
      await node.ready();
      // Who restarts brokers one after the other goes on now: nobody else may be missing.
      expect(await inSyncWith(node), 'ready, and not in sync').toEqual([true, true, true]);
    }
    await producing;
    expect(kills).toBeGreaterThanOrEqual(3);
    const acknowledged = new Set<string>();
    for (const line of await linesOf(said)) {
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
    expect(acknowledged.size, 'acknowledged and not there').toBe(0);
    expect(unacknowledged, 'there and not acknowledged').toBe(0);
    const missing = new Set(await linesOf(input));
    expect(values.length).toBe(missing.size);
    for (const value of values) missing.delete(value);
    expect(missing.size, 'sent and not there').toBe(0);
  });
});

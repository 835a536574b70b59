/**
 * Child process that runs one node with many partitions and groups with committed offsets. On request, it reports its
 * CPU usage and the CPU time of its longest event loop iteration.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { collectProperties, combinedNodeSettings, toProperties } from '@tidelog/config';
import { createNodeWorld, silentLogger } from '@tidelog/core';
import { connectTo, createTopics, firstAcknowledgedRecord } from '@tidelog/harness';
import { ErrorCode, errorName, FindCoordinator, OffsetCommit } from '@tidelog/protocol';
import { MetricsRegistry, TidelogNode } from '@tidelog/server';
import { freePorts } from '@tidelog/testing';

export interface ScrapedNode {
  readonly httpPort: number;
}

/** CPU usage since the previous request. */
export interface ScrapedNodeUsage {
  readonly cpuMs: number;
  readonly longestIterationMs: number;
}

const topics = 10;
const partitionsPerTopic = 1000;
const groups = 1000;
const partitionsPerGroup = 10;

const directory = mkdtempSync(join(tmpdir(), 'tidelog-bench-scrape-'));
process.on('disconnect', () => process.exit());
process.on('exit', () => rmSync(directory, { recursive: true, force: true }));
const [port = 0, controllerPort = 0, httpPort = 0] = await freePorts(3);
const address = { nodeId: 1, host: '127.0.0.1', port, controllerPort, httpPort };
const settings = { ...combinedNodeSettings(address, [address], directory), 'offsets.topic.replication.factor': 1 };
const overrides = [...[...toProperties(settings)].map((entry) => entry.join('=')), ...process.argv.slice(2)];
await TidelogNode.start({
  world: createNodeWorld(),
  texts: collectProperties({ overrides }),
  logger: { ...silentLogger, open: () => Promise.resolve() },
  metrics: new MetricsRegistry(),
  format: true,
  onFatal: (error) => {
    throw error;
  },
});
await fill();

let longestIterationMs = 0;
let usage = process.cpuUsage();
process.on('message', ({ watches }: { readonly watches: boolean }) => {
  const { user, system } = process.cpuUsage(usage);
  process.send?.({ cpuMs: (user + system) / 1000, longestIterationMs } satisfies ScrapedNodeUsage);
  longestIterationMs = 0;
  usage = process.cpuUsage();
  if (watches) watch();
});
process.send?.({ httpPort } satisfies ScrapedNode);

/**
 * Samples the thread's CPU time with setImmediate for two seconds, so that each sample covers one event loop iteration.
 */
function watch(): void {
  const until = performance.now() + 2000;
  let before = process.threadCpuUsage();
  const sample = (): void => {
    const { user, system } = process.threadCpuUsage(before);
    longestIterationMs = Math.max(longestIterationMs, (user + system) / 1000);
    before = process.threadCpuUsage();
    if (performance.now() < until) setImmediate(sample);
  };
  setImmediate(sample);
}

async function fill(): Promise<void> {
  const connection = connectTo(port);
  await firstAcknowledgedRecord(connection, 'first');
  const names = Array.from({ length: topics }, (_, i) => `many-${i}`);
  for (const name of names) await createTopics(connection, [{ name, partitions: partitionsPerTopic }]);
  // The first FindCoordinator request creates `__consumer_offsets`.
  await connection.send(FindCoordinator, { keyType: 0, coordinatorKeys: ['group-0'] }, { version: 4 });
  for (let group = 0; group < groups; group++) {
    const partitions = Array.from({ length: partitionsPerGroup }, (_, i) => {
      return { partitionIndex: (group + i) % partitionsPerTopic, committedOffset: 0, committedMetadata: null };
    });
    const request = {
      groupId: `group-${group}`,
      generationIdOrMemberEpoch: -1,
      memberId: '',
      groupInstanceId: null,
      topics: [{ name: names[group % topics] ?? '', partitions }],
    };
    for (;;) {
      const response = await connection.send(OffsetCommit, request, { version: 8 });
      const error = response.topics[0]?.partitions[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
      if (error === ErrorCode.NONE) break;
      if (performance.now() > 120_000) throw new Error(`cannot commit offsets: ${errorName(error)}`);
      await sleep(100);
    }
  }
  connection.close();
}

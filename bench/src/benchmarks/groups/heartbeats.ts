/**
 * Measures the broker's CPU time per heartbeat in a stable group. 100 members, each with its own connection, send
 * heartbeats at a constant total rate. The CPU time covers the whole process, including background work.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeProcess } from '@tidelog/harness';
import type { BenchmarkContext } from '../../support/benchmark.ts';
import { cpuSeconds } from '../../support/process-stats.ts';
import { ProductSamples } from '../../support/products.ts';
import { atMost, resultOf, type BenchmarkResult } from '../../support/result.ts';
import { TestGroup, type GroupKind } from '../../support/test-group.ts';
import { memberCount, part, topic } from './constants.ts';

const perSecond = 5000;
const warmSeconds = 2;
const seconds = 8;
const kinds: readonly { readonly kind: GroupKind; readonly name: string }[] = [
  { kind: 'range', name: 'classic' },
  { kind: 'consumer', name: 'KIP-848' },
];

export async function groupHeartbeats(
  brokers: readonly NodeProcess[],
  context: BenchmarkContext,
): Promise<BenchmarkResult[]> {
  const results: BenchmarkResult[] = [];
  for (const { kind, name } of kinds) {
    const samples = new ProductSamples<number>();
    for (let round = 0; round < context.rounds; round++) {
      for (const broker of brokers) {
        const micros = await measure(broker, kind, `beats-${kind}-${round}`);
        context.note(`${broker.runtime.name}: ${micros.toFixed(1)} us per ${name} heartbeat`);
        samples.add(broker.runtime.name, micros);
      }
    }
    const what = `${name}: broker CPU per heartbeat`;
    results.push(resultOf({ part, name: what, unit: 'us', ...samples.results((micros) => micros), goals: atMost(30) }));
  }
  return results;
}

async function measure(broker: NodeProcess, kind: GroupKind, groupId: string): Promise<number> {
  const options = { kind, port: broker.port, groupId, topic: topic.name, partitions: topic.partitions };
  using group = await TestGroup.prepare({ ...options, size: memberCount });
  await group.join(0);
  group.stop();
  await sendHeartbeats(group, warmSeconds);
  const before = cpuSeconds(broker.pid);
  const beats = await sendHeartbeats(group, seconds);
  return ((cpuSeconds(broker.pid) - before) * 1e6) / beats;
}

/** Sends heartbeats at a constant rate, round-robin over the members. Returns the number of responses. */
async function sendHeartbeats({ members }: TestGroup, forSeconds: number): Promise<number> {
  const responses: Promise<void>[] = [];
  const from = performance.now();
  for (let sent = 0; sent < forSeconds * perSecond; await sleep(1)) {
    const due = ((performance.now() - from) / 1000) * perSecond;
    for (; sent < due; sent++) {
      const member = members[sent % members.length];
      if (member !== undefined) responses.push(member.sendHeartbeat());
    }
  }
  await Promise.all(responses);
  return responses.length;
}

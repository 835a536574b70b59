/**
 * Measures the broker's CPU time per heartbeat in a stable group. 100 members, each with its own connection, send
 * heartbeats at a constant total rate. The CPU time covers the whole process, including background work.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeProcess } from '@tidelog/harness';
import { atMost, figureOf, type Figure } from '../../support/figure.ts';
import type { PartContext } from '../../support/part.ts';
import { cpuSeconds } from '../../support/process-facts.ts';
import { Turns } from '../../support/products.ts';
import { TestGroup, type GroupKind } from '../../support/test-group.ts';
import { memberCount, part, topic } from './subject.ts';

const perSecond = 5000;
const warmSeconds = 2;
const seconds = 8;
const kinds: readonly { readonly kind: GroupKind; readonly name: string }[] = [
  { kind: 'range', name: 'classic' },
  { kind: 'consumer', name: 'KIP-848' },
];

export async function groupHeartbeats(brokers: readonly NodeProcess[], context: PartContext): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const { kind, name } of kinds) {
    const turns = new Turns<number>();
    for (let round = 0; round < context.rounds; round++) {
      for (const broker of brokers) {
        const micros = await measure(broker, kind, `beats-${kind}-${round}`);
        context.note(`${broker.runtime.name}: ${micros.toFixed(1)} us per ${name} heartbeat`);
        turns.add(broker.runtime.name, micros);
      }
    }
    const what = `${name}: broker CPU per heartbeat`;
    figures.push(figureOf({ part, name: what, unit: 'us', ...turns.figures((micros) => micros), goals: atMost(30) }));
  }
  return figures;
}

async function measure(broker: NodeProcess, kind: GroupKind, groupId: string): Promise<number> {
  const options = { kind, port: broker.port, groupId, topic: topic.name, partitions: topic.partitions };
  using group = await TestGroup.prepare({ ...options, size: memberCount });
  await group.join(0);
  group.stop();
  await beatFor(group, warmSeconds);
  const before = cpuSeconds(broker.pid);
  const beats = await beatFor(group, seconds);
  return ((cpuSeconds(broker.pid) - before) * 1e6) / beats;
}

/** Sends heartbeats at a constant rate, round-robin over the members. Returns the number of responses. */
async function beatFor({ members }: TestGroup, forSeconds: number): Promise<number> {
  const answers: Promise<void>[] = [];
  const from = performance.now();
  for (let sent = 0; sent < forSeconds * perSecond; await sleep(1)) {
    const due = ((performance.now() - from) / 1000) * perSecond;
    for (; sent < due; sent++) {
      const member = members[sent % members.length];
      if (member !== undefined) answers.push(member.beat());
    }
  }
  await Promise.all(answers);
  return answers.length;
}

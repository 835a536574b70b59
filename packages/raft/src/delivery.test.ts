import { afterEach, expect, test } from 'vitest';
import type { Steps } from '@tidelog/base';
import { pause } from '@tidelog/base/testing';
import type { CommittedBatch, RaftListener } from './raft-listener.ts';
import { memoryWorld, openNode, Recorder, type Fixture } from './testing/node-fixture.ts';

const world = memoryWorld();
let fixture: Fixture | undefined;

afterEach(async () => {
  await fixture?.close();
  world.disk.removeDirectory('/a');
});

/** Opens a leader in epoch 1 whose log has the LeaderChange batch followed by `batches` single-record batches. */
async function leaderWith(batches: number): Promise<Fixture> {
  fixture = await openNode({ world, directory: '/a' });
  const recorder = new Recorder();
  const end = fixture.node.subscribe(recorder);
  await recorder.until(({ leaders }) => leaders.length > 0);
  for (let n = 1; n <= batches; n++) fixture.node.append([Buffer.from(String(n))], { epoch: 1 });
  await recorder.until(({ values }) => values.length === batches);
  end();
  return fixture;
}

function busyFor(ms: number): void {
  const end = world.clock.monotonic() + ms;
  while (world.clock.monotonic() < end) {
    // Block the event loop.
  }
}

/** A listener that records its callbacks as lines and runs a slow handler for each batch. */
class SlowListener implements RaftListener {
  readonly lines: string[] = [];
  readonly #take: (batch: CommittedBatch, lines: string[]) => Steps | void;

  constructor(take: (batch: CommittedBatch, lines: string[]) => Steps | void) {
    this.#take = take;
  }

  onCommitted(batch: CommittedBatch): Steps | void {
    this.lines.push(`batch ${batch.baseOffset}`);
    return this.#take(batch, this.lines);
  }

  onSnapshot(): void {
    this.lines.push('snapshot');
  }

  onLeaderChange({ isLeader }: { readonly isLeader: boolean }): void {
    this.lines.push(isLeader ? 'leader' : 'not leader');
  }

  async until(line: string): Promise<void> {
    while (!this.lines.includes(line)) await pause(1);
  }
}

test('delivery to a slow listener yields to the event loop and keeps batches in order', async () => {
  const { node } = await leaderWith(10);
  const listener = new SlowListener((_, lines) => {
    busyFor(3);
    if (lines.length === 1) world.timers.after(0, () => lines.push('timer fired'));
  });
  node.subscribe(listener);
  await listener.until('batch 10');
  expect(listener.lines.indexOf('timer fired')).toBeLessThan(listener.lines.indexOf('batch 10'));
  expect(listener.lines.filter((line) => line.startsWith('batch'))).toEqual(
    Array.from({ length: 11 }, (_, offset) => `batch ${offset}`),
  );
});

test('a listener finishes processing a batch before it receives the next batch or a leader change', async () => {
  const { node } = await leaderWith(1);
  const listener = new SlowListener(({ baseOffset }, lines) =>
    (function* () {
      for (const step of ['a', 'b', 'c']) {
        busyFor(3);
        lines.push(`${baseOffset}${step}`);
        yield;
      }
    })(),
  );
  node.subscribe(listener);
  await listener.until('1c');
  expect(listener.lines).toEqual(['batch 0', '0a', '0b', '0c', 'leader', 'batch 1', '1a', '1b', '1c']);
});

test('a listener is notified of lost leadership immediately, even in the middle of a batch', async () => {
  const { node } = await leaderWith(1);
  const listener = new SlowListener(({ baseOffset }, lines) =>
    (function* () {
      for (let step = 0; step < 40; step++) {
        busyFor(3);
        yield;
      }
      lines.push(`${baseOffset} done`);
    })(),
  );
  node.subscribe(listener);
  await listener.until('leader');
  node.resign({ epoch: 1, reason: 'test' });
  await listener.until('1 done');
  // The node may have been re-elected by now, so check only the first lines.
  expect(listener.lines.slice(0, 6)).toEqual(['batch 0', '0 done', 'leader', 'batch 1', 'not leader', '1 done']);
});

test('no batches are delivered after shutdown', async () => {
  const { node } = await leaderWith(10);
  const listener = new SlowListener(() => busyFor(3));
  node.subscribe(listener);
  await node.shutdown();
  const delivered = listener.lines.length;
  expect(delivered).toBeLessThan(11);
  await pause(20);
  expect(listener.lines.length).toBe(delivered);
});

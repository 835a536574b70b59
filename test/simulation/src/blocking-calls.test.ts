/** Checks that a running node makes no disk call that could block its event loop. Startup and shutdown may block. */
import type { Disk, DiskFile } from '@tidelog/core';
import { TidelogNode } from '@tidelog/server';
import { expect, onTestFinished, test } from 'vitest';
import { withoutOptionalFeatures } from './cluster/settings.ts';
import { logDirMoveFaults } from './faults/log-dir-move-faults.ts';
import { wrap } from './mutating.ts';
import { runSeed } from './run-seed.ts';

/** The blocking methods. `write` appends to the page cache, and `size` and `close` only use an open descriptor. */
const blocking: ReadonlySet<string> = new Set<keyof Disk | keyof DiskFile>([
  'open',
  'stat',
  'list',
  'makeDirectory',
  'makePrivate',
  'rename',
  'remove',
  'removeDirectory',
  'readFile',
  'replaceFile',
  'freeBytes',
  'lock',
  'read',
  'truncate',
  'syncNow',
]);

/** The known exceptions, by method and calling file. Only an operator's move between log directories causes them. */
const exceptions = ['makeDirectory in log-moves.ts', 'rename in log-move.ts', 'rename in log-moves.ts'];

/** Wraps a disk and the files that it opens, and reports each call of a blocking method. */
function recording<T extends Disk | DiskFile>(target: T, onCall: (method: string) => void): T {
  return new Proxy(target, {
    get(_, name: string) {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      return (...args: unknown[]): unknown => {
        if (blocking.has(name)) onCall(name);
        const result: unknown = member.apply(target, args);
        if (name === 'open') return recording(result as DiskFile, onCall);
        if (name === 'openAsync') return (result as Promise<DiskFile>).then((file) => recording(file, onCall));
        return result;
      };
    },
  });
}

/** Returns a set that receives the blocking calls of all nodes between the end of their startup and their stop. */
function recordBlockingCalls(): ReadonlySet<string> {
  const calls = new Set<string>();
  const restore = wrap(TidelogNode, 'start', (start) => async (options) => {
    let isRunning = false;
    const disk = recording(options.world.disk, (method) => {
      if (isRunning) calls.add(`${method} in ${/\/packages\/.*\/(.+\.ts)/.exec(new Error(method).stack ?? '')?.[1]}`);
    });
    const node = await start.call(TidelogNode, { ...options, world: { ...options.world, disk } });
    isRunning = true;
    wrap(node, 'stop', (stop) => (...args) => {
      isRunning = false;
      return stop.apply(node, args);
    });
    return node;
  });
  onTestFinished(restore);
  return calls;
}

test.each([
  {
    name: 'rolls, retention, compaction and failovers',
    settings: { brokers: 3, transactions: 'new', cleanedTopics: true, segmentMs: 2000 },
    allowed: [],
  },
  {
    name: 'moves between log directories',
    settings: { dataVolumes: 2, logDirMoves: true },
    faults: logDirMoveFaults,
    allowed: exceptions,
  },
] as const)('a running node makes no blocking disk call during $name', { timeout: 600_000 }, async (scenario) => {
  const calls = recordBlockingCalls();
  const { violation, state } = await runSeed({
    seed: 2,
    faultMs: 15_000,
    settings: { ...withoutOptionalFeatures, ...scenario.settings },
    ...('faults' in scenario && { faults: scenario.faults }),
  });
  expect(violation, state).toBeUndefined();
  expect([...calls].filter((call) => !scenario.allowed.some((allowed) => allowed === call))).toEqual([]);
});

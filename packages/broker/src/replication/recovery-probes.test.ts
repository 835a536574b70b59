import { createNodeWorld, must } from '@tidelog/base';
import { expect, onTestFinished, test } from 'vitest';
import { StandaloneBroker } from '../testing/standalone-broker.ts';
import { RecoveryProbes } from './recovery-probes.ts';

test('a broker fails its recovery probes while it cannot write to its log directory', async () => {
  const world = createNodeWorld();
  const broker = await StandaloneBroker.start(world);
  onTestFinished(() => broker.stop());
  let onClosed: () => void;
  const probes = new RecoveryProbes({
    to: () => ({ send: (api, request) => broker.request(api, request), close: () => world.timers.endOfTurn(onClosed) }),
  });
  const passingAt = async (now: number): Promise<number[]> => {
    const time = { now, timeoutMs: 4000 };
    probes.check([1], time);
    await new Promise<void>((resolve) => (onClosed = resolve));
    return probes.check([1], time);
  };
  // A directory in place of the probe's file makes the write fail.
  const obstacle = `${must(broker.store.logDirs.forReplicas[0]).path}/.probe`;
  world.disk.makeDirectory(obstacle);
  expect(await passingAt(0)).toEqual([]);
  world.disk.removeDirectory(obstacle);
  expect(await passingAt(2000)).toEqual([1]);
});

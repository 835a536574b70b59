/** Runs the contract tests of the Node.js disk and network against the simulated ones. */
import { SeededRandom, type ListeningSocket, type Network } from '@tidelog/base';
import { testDiskContract, testNetworkContract, type NetworkUnderTest } from '@tidelog/base/testing';
import { createOwner, Scheduler } from '../scheduler.ts';
import { MountedDisk, Volume } from './sim-disk.ts';
import { SimNetwork } from './sim-network.ts';

testDiskContract('simulated disk', () => {
  const scheduler = new Scheduler();
  const volume = new Volume('/root', new SeededRandom(1), {
    defer: (delayMs, completion) => {
      let done = false;
      scheduler.after(delayMs, undefined, 'disk', () => {
        done = true;
        completion();
      });
      void scheduler.run({ until: () => done });
    },
    stall: () => undefined,
    wall: () => 0,
    onOperation: () => undefined,
  });
  const disk = new MountedDisk([volume], createOwner(1));
  disk.remove('/root/.formatted');
  return { disk, root: '/root' };
});

testNetworkContract('simulated network', () => createNetwork({ fragments: false }));
testNetworkContract('simulated network with fragmentation', () => createNetwork({ fragments: true }));

function createNetwork({ fragments }: { readonly fragments: boolean }): NetworkUnderTest {
  const scheduler = new Scheduler();
  const fabric = new SimNetwork(scheduler, new SeededRandom(7));
  fabric.link('a', 'a').settings.fragments = fragments;
  const inner = fabric.networkOf('a', createOwner(1));
  const driven = async <T>(promise: Promise<T>): Promise<T> => {
    promise.catch(() => undefined);
    await scheduler.run({ deadline: scheduler.now + 1 });
    return await promise;
  };
  const network: Network = {
    connect: (options) => inner.connect(options),
    listen: async (options, onConnection): Promise<ListeningSocket> => {
      const listening = await driven(inner.listen(options, onConnection));
      return { port: listening.port, close: () => driven(listening.close()) };
    },
  };
  return { network, host: 'a', advance: () => scheduler.run({ deadline: scheduler.now + 3 }) };
}

import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { createNodeWorld } from '@tidelog/base';
import { VirtualTime } from '@tidelog/base/testing';
import { createCluster } from '@tidelog/testing';
import { expect, onTestFinished, test } from 'vitest';
import { PeerProbes } from './peer-probes.ts';

test('a handshake that outlasts a probe continues, and the next probe uses its connection', async () => {
  await using cluster = await createCluster();
  const proxy = createServer().listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  const address = { host: '127.0.0.1', port: (proxy.address() as AddressInfo).port };
  const time = new VirtualTime();
  const probes = new PeerProbes({
    world: { ...createNodeWorld(), clock: time.clock, timers: time.timers },
    nodeId: 2,
    security: {},
  });
  onTestFinished(() => probes.close());

  const first = probes.probe(address);
  const [socket] = (await once(proxy, 'connection')) as [Socket];
  proxy.close();
  expect(await time.runUntil(first, 100)).toEqual({ probe: { kind: 'timeout' } });

  const upstream = connect(Number(cluster.bootstrap.split(':').at(-1)), '127.0.0.1');
  for (const stream of [socket, upstream]) stream.on('error', () => stream.destroy());
  socket.pipe(upstream).pipe(socket);
  expect(await probes.probe(address)).toEqual({ probe: { kind: 'ok' } });
});

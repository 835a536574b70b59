/** Tests a localhost that resolves to ::1 first, as on macOS and Windows. */
import dns from 'node:dns';
import { once } from 'node:events';
import { connect } from 'node:net';
import { networkInterfaces } from 'node:os';
import { expect, onTestFinished, test, vi } from 'vitest';
import { NodeNetwork } from './node-network.ts';

test('a listener on localhost accepts connections to 127.0.0.1', async () => {
  const lookup = vi.spyOn(dns, 'lookup').mockImplementation((host, ...rest: unknown[]) => {
    const done = rest.at(-1) as (error: null, addresses: dns.LookupAddress[]) => void;
    done(null, [host === 'localhost' ? { address: '::1', family: 6 } : { address: host, family: 4 }]);
  });
  onTestFinished(() => lookup.mockRestore());
  const listening = await new NodeNetwork().listen({ host: 'localhost', port: 0 }, (socket) => socket.destroy());
  onTestFinished(() => listening.close());
  await expect(once(connect(listening.port, '127.0.0.1').resume(), 'close')).resolves.toEqual([false]);
});

const loopbackAddresses = Object.values(networkInterfaces())
  .flatMap((addresses = []) => addresses.map(({ address }) => address))
  .filter((address) => address === '127.0.0.1' || address === '::1');

test.for(loopbackAddresses)('a listener on localhost serves %s until it is closed', async (host) => {
  const listening = await new NodeNetwork().listen({ host: 'localhost', port: 0 }, (socket) => {
    socket.handle({ onData: (chunk) => socket.write([chunk]), onEnd: () => socket.end(), onClose: () => undefined });
  });
  const client = connect(listening.port, host).setEncoding('utf8');
  onTestFinished(() => void client.destroy());
  client.write('ping');
  expect(await once(client, 'data')).toEqual(['ping']);
  await listening.close();
  await expect(once(connect(listening.port, host), 'connect')).rejects.toThrow('ECONNREFUSED');
});

test.for(loopbackAddresses)(
  'a listener on localhost fails and holds nothing if its port is used on %s',
  async (host) => {
    const listen = (on: string, port: number) => new NodeNetwork().listen({ host: on, port }, () => undefined);
    const other = await listen(host, 0);
    await expect(listen('localhost', other.port)).rejects.toThrow('EADDRINUSE');
    await other.close();
    await (await listen('localhost', other.port)).close();
  },
);

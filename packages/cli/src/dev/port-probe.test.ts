import { createServer, type AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { findPorts } from './port-probe.ts';

test('the port probe distinguishes used and free ports, even if the event loop stalls', async () => {
  const server = createServer();
  await new Promise<void>((listening) => void server.listen(0, '127.0.0.1', listening));
  const { port } = server.address() as AddressInfo;
  await expect(findPorts(1, port)).rejects.toThrow(`port ${port} is in use by`);
  await new Promise((closed) => void server.close(closed));

  const plan = findPorts(1, port);
  const busySince = performance.now();
  while (performance.now() - busySince < 400) {
    // Block the event loop.
  }
  expect((await plan).brokers[0]?.kafka).toBe(port);
});

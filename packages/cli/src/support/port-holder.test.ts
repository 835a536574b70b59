import { createServer, type AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { holderText, portHolder } from './port-holder.ts';

test('finds the process that listens on a port, and returns undefined for a free port', async () => {
  const server = createServer();
  await new Promise<void>((done) => void server.listen(0, '127.0.0.1', done));
  const { port } = server.address() as AddressInfo;
  expect(portHolder(port)).toMatchObject({ pid: process.pid });
  expect(holderText(portHolder(port))).toContain(`(process ${process.pid})`);
  await new Promise((done) => void server.close(done));
  expect(portHolder(port)).toBeUndefined();
});

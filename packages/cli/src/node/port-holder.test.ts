import { createServer, type AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { holderText, portHolder } from './port-holder.ts';

test('the process that listens on a port is identified, and a free port has none', async ({ skip }) => {
  skip(process.platform === 'win32', 'needs /proc or lsof: run the test on Linux or macOS');
  const server = createServer();
  await new Promise<void>((done) => void server.listen(0, '127.0.0.1', done));
  const { port } = server.address() as AddressInfo;
  expect(portHolder(port)).toMatchObject({ pid: process.pid });
  expect(holderText(portHolder(port))).toContain(`(process ${process.pid})`);
  await new Promise((done) => void server.close(done));
  expect(portHolder(port)).toBeUndefined();
});

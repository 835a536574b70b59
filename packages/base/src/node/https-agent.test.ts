import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer as createHttpsServer, get } from 'node:https';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { testCa, testNode } from '../index.ts';
import { createHttpsAgent } from './https-agent.ts';

const established = 'HTTP/1.1 200 Connection established\r\n\r\n';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
afterEach(() => void vi.useRealTimers());

async function listen(server: Server): Promise<number> {
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

function agentFor(proxyPort: number | undefined) {
  const proxyEnv = proxyPort === undefined ? {} : { HTTPS_PROXY: `http://127.0.0.1:${proxyPort}` };
  const agent = createHttpsAgent({ ca: testCa, proxyEnv });
  onTestFinished(() => agent.destroy());
  return agent;
}

test.each([
  { stall: 'does not respond to CONNECT', accepts: false },
  { stall: 'accepts CONNECT and then stalls', accepts: true },
])('the agent closes its socket if a proxy $stall', async ({ accepts }) => {
  const proxy = createServer();
  get('https://localhost:4', { agent: agentFor(await listen(proxy)) });
  const [socket] = (await once(proxy, 'connection')) as [Socket];
  await once(socket, 'data');
  if (accepts) {
    socket.write(established);
    // This is the start of the TLS handshake.
    await once(socket, 'data');
  }
  vi.runAllTimers();
  await once(socket, 'close');
  expect(socket.readableEnded).toBe(true);
});

test.each(['direct', 'proxied'])('a %s request may take longer than a tunnel', async (route) => {
  const server = createHttpsServer(testNode);
  const port = await listen(server);
  const proxy = createServer((socket) => {
    socket.once('data', () => {
      socket.write(established);
      pipeline(socket, connect(port, '127.0.0.1'), socket, () => socket.destroy());
    });
  });
  const agent = agentFor(route === 'proxied' ? await listen(proxy) : undefined);
  const responded = once(get(`https://127.0.0.1:${port}`, { agent, servername: 'localhost' }), 'response');
  const [, response] = (await once(server, 'request')) as [IncomingMessage, ServerResponse];
  vi.runAllTimers();
  response.end();
  expect(await responded).toMatchObject([{ statusCode: 200 }]);
});

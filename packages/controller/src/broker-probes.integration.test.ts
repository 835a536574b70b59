/**
 * Fast fencing against real TCP listeners, because it depends on how the kernel reports their state. The controller
 * runs on a manual clock, so a busy machine cannot end a grace period.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { createNodeWorld } from '@tidelog/base';
import { expect, onTestFinished, test } from 'vitest';
import { ShellHarness } from './testing/shell-harness.ts';

const host = '127.0.0.1';
const brokerId = 2;

/** Starts an active controller and registers a broker whose advertised listener is at `port`. */
async function startController(port: number) {
  const harness = new ShellHarness();
  onTestFinished(() => harness.controller.stop());
  const { network } = createNodeWorld();
  const probes = { timeoutMs: 60_000, results: [] as Promise<Error | undefined>[] };
  harness.world.network.connect = () => {
    const socket = network.connect({ host, port, timeoutMs: probes.timeoutMs });
    const handle = socket.handle.bind(socket);
    const closed = Promise.withResolvers<Error | undefined>();
    probes.results.push(closed.promise);
    socket.handle = (handlers) => {
      const onClose = (error: Error | undefined): void => {
        handlers.onClose(error);
        closed.resolve(error);
      };
      handle({ ...handlers, onClose });
    };
    return socket;
  };
  /** Advances the clock, and waits for each probe to finish. */
  const pass = async (ms: number, { stepMs = 10 } = {}): Promise<void> => {
    for (let passed = 0; passed < ms; passed += stepMs) {
      await Promise.all(probes.results);
      await setImmediate();
      harness.world.pass(stepMs);
    }
    harness.quorum.commit();
  };
  harness.quorum.lead();
  harness.quorum.commit();
  const epoch = await harness.bringUp(brokerId);
  await pass(200);
  return {
    probes,
    pass,
    warnings: harness.warnings,
    disconnect: () => harness.disconnect(brokerId),
    heartbeat: () => harness.heartbeat(brokerId, epoch),
    isFenced: () => harness.controller.image.cluster.broker(brokerId)?.fenced,
  };
}

async function listen(onConnection: (socket: Socket) => void): Promise<{ server: Server; port: number }> {
  const server = createServer((socket) => onConnection(socket.on('error', () => undefined))).listen(0, host);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return { server, port: (server.address() as AddressInfo).port };
}

test('a disconnected broker whose port is closed is fenced before the grace period ends', async () => {
  const { server, port } = await listen((socket) => socket.destroy());
  const controller = await startController(port);
  server.close();
  controller.disconnect();
  await controller.pass(50);
  expect(controller.isFenced()).toBe(true);
  expect(controller.warnings).toEqual([expect.stringContaining('its listeners refuse connections')]);
});

test('a full accept backlog does not end the grace period early', async ({ skip }) => {
  skip(!existsSync('/proc/self'), 'the test reads /proc. Run it on Linux');
  const script = `const server = net.createServer().listen({ host: '${host}', port: 0, backlog: 1 }, () =>
    process.stdout.write(String(server.address().port)))`;
  const child = spawn(process.execPath, ['-e', script], { stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  const port = Number(await once(child.stdout, 'data'));
  const controller = await startController(port);
  child.kill('SIGSTOP');
  await expect.poll(() => readFileSync(`/proc/${child.pid}/status`, 'utf8'), { timeout: 30_000 }).toMatch(/State:\sT/);
  const backlog = Array.from({ length: 8 }, () => connect(port, host).on('error', () => undefined));
  onTestFinished(() => backlog.forEach((socket) => socket.destroy()));
  await setImmediate();

  controller.probes.timeoutMs = 50;
  controller.disconnect();
  await controller.pass(400);
  expect(await controller.probes.results.at(-1)).toBeInstanceOf(Error);
  expect(controller.isFenced()).toBe(false);
});

test('a broker whose connections are reset is not fenced if it reconnects within the grace period', async () => {
  let isResetting = false;
  const { port } = await listen((socket) => (isResetting ? socket.resetAndDestroy() : socket.resume()));
  const controller = await startController(port);
  isResetting = true;
  controller.disconnect();
  await controller.pass(400);
  expect(controller.probes.results.length).toBeGreaterThan(1);
  await controller.heartbeat();
  await controller.pass(1000);
  expect(controller.isFenced()).toBe(false);
});

test('a disconnected broker whose listener accepts connections is fenced only after the session timeout', async () => {
  const { port } = await listen((socket) => socket.resume());
  const controller = await startController(port);
  controller.disconnect();
  await controller.pass(5000);
  expect(controller.isFenced()).toBe(false);
  await controller.pass(5000);
  expect(controller.isFenced()).toBe(true);
  expect(controller.warnings).toEqual([expect.stringContaining('no heartbeat within broker.session.timeout.ms')]);
});

test('the first accepted probe keeps the session, even if the event loop is too slow for the others', async () => {
  const { port } = await listen((socket) => socket.resume());
  const controller = await startController(port);
  controller.disconnect();
  await controller.pass(1200, { stepMs: 300 });
  expect(controller.isFenced()).toBe(false);
});

test('a connected broker is not fenced while the proxy at its advertised address is down', async () => {
  const { server: proxy, port } = await listen((socket) => socket.destroy());
  const controller = await startController(port);
  proxy.close();
  await controller.pass(1000);
  expect(controller.isFenced()).toBe(false);
});

test('a broker behind a restarting proxy is not fenced if it reconnects before the probe fails', async () => {
  const { server: proxy, port } = await listen((socket) => socket.destroy());
  const controller = await startController(port);
  proxy.close();
  controller.disconnect();
  await controller.heartbeat();
  await controller.pass(1000);
  expect(await controller.probes.results.at(-1)).toMatchObject({ code: 'ECONNREFUSED' });
  expect(controller.isFenced()).toBe(false);
});

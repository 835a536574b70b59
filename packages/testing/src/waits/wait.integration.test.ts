import { must } from '@tidelog/base';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { ClusterOptions } from '../cluster-options.ts';
import { ClusterRuntime } from '../cluster-runtime.ts';
import { reservePorts } from '../free-ports.ts';
import { createCluster } from '../test-cluster.ts';
import { startNodes, stopNode, waitUntil } from './wait.ts';

const authorizer = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };
const pollOptions = { timeout: 60_000 };

async function createRuntime(options: ClusterOptions): Promise<ClusterRuntime> {
  const runtime = new ClusterRuntime(options, await reservePorts(2));
  onTestFinished(() => runtime.close());
  return runtime;
}

test('a start that cannot succeed times out with the remedy that the broker has logged', async () => {
  await expect(createCluster({ settings: authorizer, operationTimeoutMs: 500 })).rejects.toThrow(
    /waiting for broker 1 to start.*broker 1 is starting.*super\.users.*raise operationTimeoutMs/s,
  );
});

test('a start prints a warning once a broker has logged a cause', async () => {
  using warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  const runtime = await createRuntime({ settings: authorizer, operationTimeoutMs: Infinity });
  const outcome = startNodes(runtime, runtime.nodes).catch(String);
  await expect.poll(() => warn.mock.calls.join(), pollOptions).toContain('CLUSTER_AUTHORIZATION_FAILED');
  await runtime.close();
  expect(await outcome).toContain('killed during startup');
});

test('a start that is only slow prints no warning, even after advice about the configuration', async () => {
  using warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  const settings = { ...authorizer, 'super.users': 'User:ANONYMOUS' };
  const runtime = await createRuntime({
    settings,
    operationTimeoutMs: 6000,
    onLog: ({ level }) => level === 'warn' && must(runtime.nodes[0]).pause(),
  });
  await expect(startNodes(runtime, runtime.nodes)).rejects.toThrow('every client of a PLAINTEXT listener');
  expect(warn).not.toHaveBeenCalled();
});

test('a shutdown that stalls times out', async () => {
  const runtime = await createRuntime({ operationTimeoutMs: 100 });
  const node = must(runtime.nodes[0]);
  await node.start();
  const stopping = stopNode(runtime, node);
  node.pause();
  await expect(stopping).rejects.toThrow(/waiting for broker 1 to stop.*broker 1 is stopping/s);
});

test('a wait times out although its check never settles', async () => {
  const runtime = await createRuntime({ operationTimeoutMs: 1 });
  const check = (): Promise<never> => new Promise(() => undefined);
  await expect(waitUntil(runtime, { what: 'a stalled read', check })).rejects.toThrow('waiting for a stalled read');
});

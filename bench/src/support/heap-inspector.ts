/** Reads the heap of a Tidelog broker through the V8 inspector, so that the broker needs no code for it. */
import { once } from 'node:events';
import type { NodeProcess } from '@tidelog/harness';

/** The Node.js flag that the broker must be started with. */
export const inspectFlag = '--inspect=127.0.0.1:0';

/** Returns the memory usage after a full garbage collection. */
export async function memoryAfterCollection(node: NodeProcess): Promise<NodeJS.MemoryUsage> {
  await call(node, 'HeapProfiler.collectGarbage');
  return (await evaluate(node, 'process.memoryUsage()')) as NodeJS.MemoryUsage;
}

export async function writeHeapSnapshot(node: NodeProcess, path: string): Promise<void> {
  await evaluate(node, `process.getBuiltinModule('node:v8').writeHeapSnapshot(${JSON.stringify(path)})`);
}

async function evaluate(node: NodeProcess, expression: string): Promise<unknown> {
  const { result, exceptionDetails } = await call(node, 'Runtime.evaluate', { expression, returnByValue: true });
  if (exceptionDetails !== undefined) throw new Error(`${expression} failed: ${JSON.stringify(exceptionDetails)}`);
  return result?.value;
}

interface Response {
  readonly result?: { readonly result?: { readonly value: unknown }; readonly exceptionDetails?: unknown };
}

/** Uses a new session for each call, so that the inspector retains nothing between samples. */
async function call(node: NodeProcess, method: string, params = {}): Promise<NonNullable<Response['result']>> {
  const output = node.output();
  const url = /ws:\/\/\S+/.exec(output)?.[0];
  if (url === undefined || !node.isRunning)
    throw new Error(`node ${node.nodeId} has exited or has no inspector:\n${output.slice(-4000)}`);
  const socket = new WebSocket(url);
  const signal = AbortSignal.timeout(300_000);
  try {
    await once(socket, 'open', { signal });
    socket.send(JSON.stringify({ id: 1, method, params }));
    const [{ data }] = (await once(socket, 'message', { signal })) as [{ data: string }];
    const { result } = JSON.parse(data) as Response;
    if (result === undefined) throw new Error(`${method} failed on node ${node.nodeId}: ${data}`);
    return result;
  } finally {
    socket.close();
  }
}

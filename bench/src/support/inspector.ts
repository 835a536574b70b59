/** Reads the heap and the call counts of a Tidelog broker through the V8 inspector, so that it needs no code for it. */
import { once } from 'node:events';
import type { Profiler, Runtime } from 'node:inspector';
import type { NodeProcess } from '@tidelog/harness';
import { sumOf } from './statistics.ts';

/** The Node.js flag that the broker must be started with. */
export const inspectFlag = '--inspect=127.0.0.1:0';
const timeoutMs = 300_000;

/** Returns the memory usage after a full garbage collection. A new session retains nothing of earlier samples. */
export async function memoryAfterCollection(node: NodeProcess): Promise<NodeJS.MemoryUsage> {
  using session = await InspectorSession.open(node);
  await session.call('HeapProfiler.collectGarbage');
  return (await session.evaluate('process.memoryUsage()')) as NodeJS.MemoryUsage;
}

export async function writeHeapSnapshot(node: NodeProcess, path: string): Promise<void> {
  using session = await InspectorSession.open(node);
  await session.evaluate(`process.getBuiltinModule('node:v8').writeHeapSnapshot(${JSON.stringify(path)})`);
}

export class InspectorSession implements Disposable {
  readonly #socket: WebSocket;

  private constructor(socket: WebSocket) {
    this.#socket = socket;
  }

  static async open(node: NodeProcess): Promise<InspectorSession> {
    const output = node.output();
    const url = /ws:\/\/\S+/.exec(output)?.[0];
    if (url === undefined || !node.isRunning)
      throw new Error(`node ${node.nodeId} has exited or has no inspector:\n${output.slice(-4000)}`);
    const socket = new WebSocket(url);
    await once(socket, 'open', { signal: AbortSignal.timeout(timeoutMs) });
    return new InspectorSession(socket);
  }

  /** Turns off the optimizing compiler until the session ends, so that no call or allocation is optimized away. */
  async startCounting(): Promise<void> {
    await this.call('Profiler.enable');
    await this.call('Profiler.startPreciseCoverage', { callCount: true });
  }

  /** Returns the number of JavaScript function calls since the previous time. */
  async takeCalls(): Promise<number> {
    const { result } = await this.call<Profiler.TakePreciseCoverageReturnType>('Profiler.takePreciseCoverage');
    return sumOf(result.flatMap(({ functions }) => functions.map(({ ranges }) => ranges[0]?.count ?? 0)));
  }

  async allocatedBytes(): Promise<number> {
    return Number(await this.evaluate(`process.getBuiltinModule('node:v8').getHeapStatistics().total_allocated_bytes`));
  }

  async evaluate(expression: string): Promise<unknown> {
    const params = { expression, returnByValue: true };
    const { result, exceptionDetails } = await this.call<Runtime.EvaluateReturnType>('Runtime.evaluate', params);
    if (exceptionDetails !== undefined) throw new Error(`${expression} failed: ${JSON.stringify(exceptionDetails)}`);
    return result.value;
  }

  /** Only one call may be in flight. */
  async call<Result>(method: string, params = {}): Promise<Result> {
    this.#socket.send(JSON.stringify({ id: 1, method, params }));
    const signal = AbortSignal.timeout(timeoutMs);
    const [{ data }] = (await once(this.#socket, 'message', { signal })) as [{ data: string }];
    const { result } = JSON.parse(data) as { readonly result?: Result };
    if (result === undefined) throw new Error(`${method} failed: ${data}`);
    return result;
  }

  [Symbol.dispose](): void {
    this.#socket.close();
  }
}

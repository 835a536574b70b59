/**
 * Runs work on untrusted content in a worker thread, so that it can neither stall the node's event loop nor exhaust its
 * heap. The two threads call each other's functions by name. Arguments and results are copied with the structured clone
 * algorithm, except that a `MessagePort` argument is transferred.
 *
 * V8 cannot interrupt a single built-in call, such as `JSON.parse`, and lets the heap grow until that call returns.
 * Code in a worker must therefore still limit the size of the input to such a call.
 */
import { dirname, extname, join } from 'node:path';
import { getHeapStatistics, setFlagsFromString, type HeapInfo } from 'node:v8';
import { MessagePort, parentPort, Worker, workerData } from 'node:worker_threads';
import { must } from '../assert.ts';
import { errorMessage } from '../errors.ts';
import type { Logger } from '../world/logger.ts';
import type { Millis } from '../world/world.ts';

type Functions<T> = { readonly [Name in keyof T]: (...args: never[]) => unknown };

/** The functions that the other thread serves. */
export interface Remote<T extends Functions<T>> {
  call<Name extends keyof T & string>(name: Name, ...args: Parameters<T[Name]>): Promise<Awaited<ReturnType<T[Name]>>>;
  /** Calls a function without waiting for it. If the function throws, the worker fails. */
  notify<Name extends keyof T & string>(name: Name, ...args: Parameters<T[Name]>): void;
}

type Message =
  | { readonly kind: 'call'; readonly id: number | undefined; readonly name: string; readonly args: unknown[] }
  | { readonly kind: 'result'; readonly id: number; readonly value: unknown }
  | { readonly kind: 'error'; readonly id: number; readonly value: unknown };

/** One end of the connection between two threads. */
class Channel<T extends Functions<T>> implements Remote<T> {
  readonly #port: MessagePort | Worker;
  readonly #served: object;
  readonly #onFailure: (error: unknown) => void;
  readonly #calls = new Map<number, PromiseWithResolvers<unknown>>();
  #nextId = 0;
  #closedBy: Error | undefined;

  constructor(port: MessagePort | Worker, served: object, onFailure: (error: unknown) => void) {
    this.#port = port;
    this.#served = served;
    this.#onFailure = onFailure;
    port.on('message', (message: Message) => void this.#onMessage(message).catch(this.#onFailure));
  }

  call<Name extends keyof T & string>(name: Name, ...args: Parameters<T[Name]>): Promise<Awaited<ReturnType<T[Name]>>> {
    if (this.#closedBy !== undefined) return Promise.reject(this.#closedBy);
    const id = this.#nextId++;
    const call = Promise.withResolvers<unknown>();
    this.#send(id, name, args);
    this.#calls.set(id, call);
    return call.promise as Promise<Awaited<ReturnType<T[Name]>>>;
  }

  notify<Name extends keyof T & string>(name: Name, ...args: Parameters<T[Name]>): void {
    this.#send(undefined, name, args);
  }

  /** Rejects the calls in flight and all later ones, and ignores further messages. */
  close(reason: Error): void {
    this.#closedBy = reason;
    for (const { reject } of this.#calls.values()) reject(reason);
    this.#calls.clear();
  }

  #send(id: number | undefined, name: string, args: unknown[]): void {
    const ports = args.filter((arg) => arg instanceof MessagePort);
    this.#port.postMessage({ kind: 'call', id, name, args } satisfies Message, ports);
  }

  async #onMessage(message: Message): Promise<void> {
    if (this.#closedBy !== undefined) return;
    if (message.kind !== 'call') {
      this.#calls.get(message.id)?.[message.kind === 'result' ? 'resolve' : 'reject'](message.value);
      this.#calls.delete(message.id);
      return;
    }
    const { id, name, args } = message;
    try {
      const value: unknown = await Reflect.apply(Reflect.get(this.#served, name) as () => unknown, this.#served, args);
      if (id !== undefined) this.#port.postMessage({ kind: 'result', id, value } satisfies Message, []);
    } catch (error) {
      if (id === undefined) throw error;
      this.#port.postMessage({ kind: 'error', id, value: error } satisfies Message, []);
    }
  }
}

/** The worker has exceeded a limit, crashed or been stopped. */
export class WorkerError extends Error {
  override readonly name = 'WorkerError';
}

export interface BoundedWorkerOptions {
  /** The name in messages, such as `console worker`. */
  readonly name: string;
  /** The module to run, which calls {@link serveParent}. See {@link workerFile}. */
  readonly file: string;
  readonly logger: Logger;
  /** The limit on the heap and the buffers together. The heap may take half of it. */
  readonly maxMemoryBytes: number;
  /** How long the worker's event loop may be blocked. Loading the module may take six times as long. */
  readonly maxStallMs: Millis;
  /** The value that the worker receives at each start. */
  readonly data?: unknown;
  /** Returns the functions that a new thread can call. */
  readonly serve?: () => object;
}

/** Every worker serves this function, which returns its memory use in bytes. */
interface Probed {
  probe(): number;
}

interface Thread {
  readonly channel: Channel<Probed>;
  readonly stop: (reason: WorkerError) => void;
}

const mebibyte = 1024 * 1024;
const probeIntervalMs: Millis = 100;
const startupFactor = 6;

/** A worker thread that starts with the first call, and again with the first call after a failure. */
export class BoundedWorker<T extends Functions<T>> {
  #options: BoundedWorkerOptions;
  #thread: Thread | undefined;
  /** Set while a stopped thread still holds its memory. No other thread starts during that time. */
  #exiting: Promise<unknown> | undefined;
  #isClosed = false;

  constructor(options: BoundedWorkerOptions) {
    this.#options = options;
  }

  /** Rejects with the function's error, or with a `WorkerError` if the worker fails before the function returns. */
  async call<Name extends keyof T & string>(
    name: Name,
    ...args: Parameters<T[Name]>
  ): Promise<Awaited<ReturnType<T[Name]>>> {
    if (this.#exiting !== undefined) await this.#awaitExit(this.#exiting);
    if (this.#isClosed) throw new WorkerError(`the ${this.#options.name} is closed`);
    const { channel } = (this.#thread ??= this.#start());
    return await (channel as unknown as Remote<T>).call(name, ...args);
  }

  /** Changes the memory limit of the threads that start from now on. */
  setMaxMemoryBytes(maxMemoryBytes: number): void {
    this.#options = { ...this.#options, maxMemoryBytes };
  }

  /** Stops the thread. The next call starts a new one. */
  async stop(): Promise<void> {
    this.#thread?.stop(new WorkerError(`the ${this.#options.name} was stopped`));
    await this.#exiting;
  }

  /** Stops the thread permanently. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.stop();
  }

  async #awaitExit(exiting: Promise<unknown>): Promise<void> {
    const { name, maxStallMs } = this.#options;
    const { promise: late, reject } = Promise.withResolvers<never>();
    const timer = setTimeout(() => reject(new WorkerError(`the previous ${name} has not exited yet`)), maxStallMs);
    await Promise.race([exiting, late]).finally(() => clearTimeout(timer));
  }

  #start(): Thread {
    const options = this.#options;
    const { name, logger, serve } = options;
    const worker = createWorker(options);
    let isStopped = false;
    const stop = (reason: WorkerError): void => {
      isStopped = true;
      this.#thread = undefined;
      this.#exiting = worker.terminate().finally(() => (this.#exiting = undefined));
      channel.close(reason);
      clearInterval(watchdog);
    };
    const fail = (reason: string, err?: unknown): void => {
      if (isStopped) return;
      logger.error({ ...(err !== undefined && { err }) }, `the ${name} ${reason}; it restarts on its next use`);
      stop(new WorkerError(`the ${name} ${reason}`));
    };
    const onError = (error: unknown): void => {
      const isOutOfMemory = (Object(error) as NodeJS.ErrnoException).code === 'ERR_WORKER_OUT_OF_MEMORY';
      if (isOutOfMemory) fail(outOfMemory(options));
      else fail(`crashed (${errorMessage(error)})`, error);
    };
    const channel = new Channel<Probed>(worker, serve?.() ?? {}, onError);
    worker.on('error', onError).on('exit', (code) => fail(`exited with code ${code}`));
    const watchdog = watch({ worker, channel, fail }, options);
    return { channel, stop };
  }
}

function outOfMemory({ maxMemoryBytes }: BoundedWorkerOptions): string {
  return `exceeded its memory limit of ${Math.round(maxMemoryBytes / mebibyte)} MiB`;
}

function createWorker({ file, data, maxMemoryBytes }: BoundedWorkerOptions): Worker {
  // This flag overrides the heap limit of every new thread. Resetting it does not affect the running threads.
  const flags = [...process.execArgv, process.env['NODE_OPTIONS']].join(' ');
  if (/--max[-_]old[-_]space[-_]size/.test(flags)) setFlagsFromString('--max-old-space-size=0');
  return new Worker(file, {
    workerData: data,
    execArgv: extname(file) === '.ts' ? ['--conditions=source'] : [],
    resourceLimits: { maxOldGenerationSizeMb: maxMemoryBytes / 2 / mebibyte, maxYoungGenerationSizeMb: 24 },
  });
}

/** Enforces the limits that V8 does not: the memory outside the heap, and the time without a response. */
function watch(
  { worker, channel, fail }: { worker: Worker; channel: Remote<Probed>; fail: (reason: string) => void },
  options: BoundedWorkerOptions,
): NodeJS.Timeout {
  const { maxMemoryBytes, maxStallMs } = options;
  const check = (bytes: number): void => void (bytes > maxMemoryBytes && fail(outOfMemory(options)));
  // Count intervals instead of reading the clock, so that a pause of the whole process is not blamed on the worker.
  let waitedMs = 0;
  let limitMs = maxStallMs * startupFactor;
  let isSampling = false;
  const onResponse = (bytes: number): void => {
    waitedMs = 0;
    limitMs = maxStallMs;
    check(bytes);
  };
  // Both requests fail only if the worker has stopped, which is reported elsewhere.
  const ignore = (): void => undefined;
  const poll = (): void => {
    if (waitedMs === 0) channel.call('probe').then(onResponse, ignore);
    else if (waitedMs > limitMs) fail(`did not respond for ${limitMs} ms`);
    // This request interrupts a busy worker. It is available since Node.js 22.16.
    else if (!isSampling && typeof worker.getHeapStatistics === 'function') {
      isSampling = true;
      void worker
        .getHeapStatistics()
        .then((heap) => check(usedBytes(heap)), ignore)
        .finally(() => (isSampling = false));
    }
    waitedMs += probeIntervalMs;
  };
  // The first probe precedes all calls, so its response marks the end of the start.
  poll();
  return setInterval(poll, probeIntervalMs).unref();
}

/**
 * Returns the path of a worker's module, given the `import.meta.filename` of a module in the same directory. A bundle
 * has its workers next to its other files (scripts/bundle.ts).
 */
export function workerFile(name: string, sibling: string): string {
  return join(dirname(sibling), name + extname(sibling));
}

/** Runs in a worker. Serves the functions that `create` returns, and passes it the parent's functions and `data`. */
export function serveParent<Parent extends Functions<Parent>>(
  create: (parent: Remote<Parent>, data: unknown) => object,
): void {
  const served = { probe: () => usedBytes(getHeapStatistics()) } satisfies Probed;
  const parent = new Channel<Parent>(must(parentPort), served, (error) => {
    throw error;
  });
  Object.assign(served, create(parent, workerData));
}

function usedBytes(heap: HeapInfo): number {
  return heap.used_heap_size + heap.external_memory;
}

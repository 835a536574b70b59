/** A worker that fails in each way that `BoundedWorker` must survive. */
import { getHeapStatistics } from 'node:v8';
import { threadId } from 'node:worker_threads';
import { serveParent, type Remote } from '../node/node-worker.ts';

export interface Parent {
  double(value: number): number;
}

const kept: unknown[] = [];
const keepBuffer = (): void => void kept.push(Buffer.allocUnsafeSlow(100 * 1024 * 1024));

export interface Unruly {
  describe(): { readonly threadId: number; readonly data: unknown; readonly heapLimit: number };
  doubleInParent(value: number): Promise<number>;
  reject(): unknown;
  crash(): unknown;
  exit(): unknown;
  hang(): unknown;
  fillHeap(): unknown;
  fillBuffers(): unknown;
  fillBuffersAndHang(): unknown;
}

function functionsOf(parent: Remote<Parent>, data: unknown): Unruly {
  return {
    describe: () => ({ threadId, data, heapLimit: getHeapStatistics().heap_size_limit }),
    doubleInParent: (value: number) => parent.call('double', value),
    reject: () => Promise.reject(new Error('rejected')),
    crash: () => new Promise(() => void Promise.reject(new Error('unhandled'))),
    exit: () => process.exit(3),
    hang: () => {
      for (;;) {
        // Block the event loop.
      }
    },
    fillHeap: () => {
      for (;;) kept.push(Array.from({ length: 10_000 }, () => ({})));
    },
    fillBuffers: () => new Promise(keepBuffer),
    fillBuffersAndHang: () => {
      keepBuffer();
      for (;;) {
        // Block the event loop.
      }
    },
  };
}

serveParent<Parent>(functionsOf);

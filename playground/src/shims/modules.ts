/**
 * The parts of Node's built-in modules that the broker and the client need besides `World`. Any other function can be
 * imported, but throws when it is called. That rules out TLS, SASL, HTTP, gzip and zstd.
 */
import { dequal } from 'dequal';
import * as path from 'pathe';
import { Buffer } from './buffer.ts';

type Callback = (...args: unknown[]) => unknown;

/** Browsers have no async context, so there is none to restore. */
class AsyncResource {
  static bind(callback: Callback): Callback {
    return callback;
  }

  runInAsyncScope(callback: Callback, self: unknown, ...args: unknown[]): unknown {
    return callback.apply(self, args);
  }
}

/** Without an async context, there is never a store. */
class AsyncLocalStorage {
  getStore(): undefined {}

  run(_store: unknown, callback: Callback): unknown {
    return callback();
  }
}

/** `realTime` probes the timers when it loads. All timers that matter belong to the simulated `World`. */
const timerHandle = () => ({ _destroyed: false });

const modules: Readonly<Record<string, object>> = {
  'node:async_hooks': { AsyncLocalStorage, AsyncResource },
  'node:buffer': { Buffer },
  'node:os': { hostname: () => 'playground' },
  'node:path': path,
  'node:perf_hooks': { performance },
  'node:timers': { setTimeout: timerHandle, setImmediate: timerHandle, clearTimeout() {}, clearImmediate() {} },
  'node:util': {
    isDeepStrictEqual: dequal,
    inspect: String,
    styleText: (_style: unknown, text: string) => text,
    promisify: () => unavailable('a promisified function'),
  },
  'node:util/types': { isDate: (value: unknown) => value instanceof Date },
  'node:v8': { getHeapStatistics: () => ({ heap_size_limit: 2 ** 30 }) },
  'node:vm': { runInNewContext: () => Date.now },
  // As on Node.js 22, the checksum is computed in JavaScript.
  'node:zlib': { crc32c: undefined },
};

export function builtinModule(name: string): object {
  // The bundler copies a module's own properties and keeps its prototype, so the fallback must be the prototype.
  const fallback = new Proxy(
    {},
    {
      get: (_, key) => (key === '__esModule' || key === 'then' ? undefined : unavailable(`${String(key)} of ${name}`)),
    },
  );
  return Object.assign(Object.create(fallback) as object, modules[name]);
}

function unavailable(what: string): () => never {
  // Unlike an arrow function, this can be the base of a class.
  return function () {
    throw new Error(`${what} is not available in the playground; see playground/src/shims/modules.ts`);
  };
}

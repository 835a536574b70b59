/** The Node.js globals that the broker and the client use. The bundler injects them where they are referenced. */
import { builtinModule } from './modules.ts';

export { Buffer } from './buffer.ts';
export { setImmediate } from './timers.ts';

export const process = {
  platform: 'browser',
  env: {},
  versions: {},
  nextTick: (callback: () => void) => queueMicrotask(callback),
  getBuiltinModule: builtinModule,
};

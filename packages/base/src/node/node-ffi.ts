/**
 * Loads the Linux system calls that Node.js does not wrap, through `node:ffi`. That module is experimental, so every
 * caller must have a fallback. The Node.js option `--no-experimental-ffi` disables all of them.
 */
import type * as Ffi from 'node:ffi';

/** The callers' signatures assume Linux with a 64-bit `off_t` and `size_t`. */
const isSupportedPlatform = process.platform === 'linux' && (process.arch === 'x64' || process.arch === 'arm64');

/**
 * Returns a function that runs `bind` on first use and then returns its result. The result is undefined if the
 * platform, the C library, the Node.js version or its options do not allow the calls.
 */
export function optionalSystemCalls<Calls>(bind: (ffi: typeof Ffi) => Calls): () => Calls | undefined {
  let loaded: { readonly calls: Calls | undefined } | undefined;
  return () => (loaded ??= { calls: isSupportedPlatform ? load(bind) : undefined }).calls;
}

function load<Calls>(bind: (ffi: typeof Ffi) => Calls): Calls | undefined {
  // oxlint-disable-next-line typescript/unbound-method -- the method is only restored, never called
  const { emitWarning } = process;
  // Suppress the ExperimentalWarning of node:ffi, which the user did not choose and cannot act on.
  process.emitWarning = () => {};
  try {
    return bind(process.getBuiltinModule('node:ffi'));
  } catch {
    // The module is missing or disabled, the permission model denies it, or the C library lacks a function.
    return undefined;
  } finally {
    process.emitWarning = emitWarning;
  }
}

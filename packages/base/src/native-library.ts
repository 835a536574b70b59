/**
 * Loads optional native libraries. Each one only improves performance and has a slower fallback, which is used if the
 * library is not installed or has no binary for this platform.
 */
import { createRequire } from 'node:module';

/**
 * Returns a function that loads the library on its first call, so that a process that never uses the library does not
 * pay for it at startup. The function returns undefined if loading fails. `from` is the `import.meta.url` of the module
 * that depends on the library.
 */
export function nativeLibrary(name: string, from: string): () => unknown {
  let library: unknown;
  let isLoaded = false;
  return () => {
    if (isLoaded) return library;
    isLoaded = true;
    try {
      library = createRequire(from)(name);
    } catch {
      library = undefined;
    }
    return library;
  };
}

/** Skips the tests that this machine cannot run. The summary lists them with their reasons, and CI fails them. */
import { findTool, type ToolName } from '@tidelog/harness';
import type { TestOptions } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    /** Why the test or suite is skipped, and how to enable it. */
    skipReason?: string;
  }
}

/**
 * Returns the options of a test or suite that needs third-party tools. It is skipped if one of them is unavailable.
 *
 * @example
 * test('kcat exchanges records over mutual TLS', requireTools('kcat'), async () => { ... });
 */
export function requireTools(...names: readonly ToolName[]): TestOptions {
  for (const name of names) {
    const tool = findTool(name);
    if (typeof tool !== 'string') return requireThat(false, tool.missing);
  }
  return {};
}

/** Returns the options of a test or suite that is skipped unless `condition` holds. */
export function requireThat(condition: boolean, skipReason: string): TestOptions {
  return condition ? {} : { skip: true, meta: { skipReason } };
}

/**
 * Detects a common mistake: passing a consumer to a Node.js stream, which reads ahead of the processing. This is the
 * client's only use of the call stack. It can reject a call, but never decides what is committed or released.
 */

/** The frames of Node.js, Bun and Deno that iterate on behalf of a stream. */
const feedingFrames = [
  // pipeline
  /pump.*internal[/:]streams\/pipeline/,
  // Readable.from
  /internal[/:]streams\/from\b/,
  // ReadableStream.from. Bun has only a native frame named `from`. It must be the direct caller, unlike `Array.from`.
  /internal\/webstreams\/readablestream\b|ext:deno_web\/\d+_streams|asyncIterator.*\n\s*at from \((unknown|native)/,
];

/** Returns true if the runtime is copying an iterable into a stream. Returns false if the stack does not show that. */
export function isFeedingStream(): boolean {
  const stack = String(new Error('iteration').stack);
  return feedingFrames.some((frame) => frame.test(stack));
}

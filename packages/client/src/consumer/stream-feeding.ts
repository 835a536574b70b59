/**
 * Detects a common mistake: passing a consumer to a Node.js stream, which reads ahead of the processing. This is the
 * client's only use of the call stack. It can reject a call, but never decides what is committed or released.
 */

/** The frames of Node.js that iterate on behalf of `pipeline`, `Readable.from` and `ReadableStream.from`. */
const feedingFrame = /pump.*internal\/streams\/pipeline|internal\/(streams\/from|webstreams\/readablestream)\b/;

/** Returns true if Node.js is copying an iterable into a stream. Returns false if the stack does not show that. */
export function isFeedingStream(): boolean {
  return feedingFrame.test(String(new Error('iteration').stack));
}

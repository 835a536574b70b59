/** `setImmediate` on a message channel. Microtasks run between two messages, as they do between two immediates. */
const callbacks: (() => void)[] = [];
const { port1, port2 } = new MessageChannel();
port1.onmessage = () => callbacks.shift()?.();

export function setImmediate(callback: () => void): void {
  callbacks.push(callback);
  port2.postMessage(undefined);
}

/**
 * Copies bytes into a buffer of their own. Use it for bytes that are kept for long. `Buffer.from` allocates a small
 * buffer from Node's shared pool, where it keeps the pool's whole 64 KiB block in memory.
 */
export function unpooledCopy(bytes: Uint8Array): Buffer {
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  copy.set(bytes);
  return copy;
}

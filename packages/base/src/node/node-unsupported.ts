/** Returns the startup error for a private part of Node.js that has changed and has no fallback. */
export function unsupportedNodeError(feature: string, privatePart: string): Error {
  return new Error(
    `Node.js ${process.version} is not supported: ${feature} needs ${privatePart}, which this version has changed. ` +
      'Upgrade Tidelog, or use Node.js 26',
  );
}

/**
 * Returns true if an object's properties are not its contents, as for a Map, a Buffer or a Promise. Writing its
 * properties would lose the contents.
 */
export function isOpaque(value: object): boolean {
  return !Array.isArray(value) && (Symbol.iterator in value || Symbol.toStringTag in value);
}

/** Returns the name that the producer gave a record, which is its value without the padding. */
export function nameOf(value: Buffer | null): string {
  if (value === null) return '';
  const end = value.indexOf(' ');
  return value.toString('latin1', 0, end < 0 ? value.length : end);
}

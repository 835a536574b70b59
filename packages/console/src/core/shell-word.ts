/** Quotes text as a single shell argument. This is needed for group IDs, which can contain any character. */
export function shellWord(text: string): string {
  return /^[\w.,:=@%+/-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

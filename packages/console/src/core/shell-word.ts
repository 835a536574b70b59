/** Quotes text as a single shell argument. Clients choose group IDs, so they can contain any character. */
export function shellWord(text: string): string {
  return /^[\w.,:=@%+/-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

/** Quotes text as a single shell argument, for a command that the user can copy. */
export function shellWord(text: string): string {
  // zsh expands a leading equals sign.
  return /^(?!=)[\w.,:=@%+/-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

/**
 * Quotes a name for a positional argument. A name such as `--all-groups` would be taken for an option, so it follows
 * `option`, which is the argument's named form or `--`.
 */
export function shellArgument(name: string, option: string): string {
  return name.startsWith('-') ? `${option} ${shellWord(name)}` : shellWord(name);
}

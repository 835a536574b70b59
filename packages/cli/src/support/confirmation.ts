import { createInterface } from 'node:readline/promises';
import type { Cluster } from '@tidelog/client';
import { checkUnchanged } from '@tidelog/operations';

/** Returns true if a user can see a prompt and respond to it. */
export const isInteractive = (): boolean => process.stdin.isTTY && promptOutput().isTTY;

/** The standard output shows the prompt if the standard error is redirected, as by `2>/dev/null`. */
const promptOutput = (): NodeJS.WriteStream => (process.stderr.isTTY ? process.stderr : process.stdout);

/** Prompts on the terminal. Any response except `y` or `yes` declines, and so does the end of the input. */
async function confirm(prompt: string): Promise<boolean> {
  promptOutput().write(`${prompt} [y/N] `);
  const lines = createInterface({ input: process.stdin, terminal: false });
  try {
    for await (const line of lines) return /^y(es)?$/i.test(line.trim());
    return false;
  } finally {
    lines.close();
  }
}

export interface ConfirmationFlags {
  readonly yes?: boolean;
}

/** On a terminal and without `--yes`, prompts and throws if the user declines. `outcome` is the error's explanation. */
export async function requireConfirmation(prompt: string, outcome: string, { yes }: ConfirmationFlags): Promise<void> {
  if (yes === true || !isInteractive()) return;
  if (!(await confirm(prompt))) throw new Error(`canceled: ${outcome}`);
}

/** Prompts like {@link requireConfirmation}. `subject` names the data, such as `topic orders and all its records`. */
export function confirmDeletion(subject: string, flags: ConfirmationFlags): Promise<void> {
  return requireConfirmation(`Permanently delete ${subject}?`, 'nothing was deleted', flags);
}

/** Like {@link confirmDeletion}, but also throws if one of the topics was recreated while the prompt was open. */
export async function confirmTopicDeletion(
  { metadata }: Cluster,
  { names, subject }: { readonly names: readonly string[]; readonly subject: string },
  flags: ConfirmationFlags,
): Promise<void> {
  if (flags.yes === true || !isInteractive()) return;
  const readIds = async () => {
    await metadata.refresh(names);
    return new Map(names.map((name) => [name, { topicId: metadata.topic(name)?.topicId }]));
  };
  const shown = await readIds();
  await confirmDeletion(subject, flags);
  for (const [name, current] of await readIds()) {
    if (current.topicId !== undefined) checkUnchanged(`Topic ${name}`, shown.get(name) ?? {}, current);
  }
}

/** Prints the warnings about a change that can delete data. On a terminal, it then throws unless the user confirms. */
export async function confirmWarnings(warnings: readonly string[], flags: ConfirmationFlags): Promise<void> {
  if (warnings.length === 0) return;
  for (const warning of warnings) console.error(`warning: ${warning}`);
  await requireConfirmation('Apply the change?', 'the configuration is unchanged', flags);
}

import { createInterface } from 'node:readline/promises';

/** Returns true if a user can see a prompt and respond to it. */
export const isInteractive = (): boolean => process.stdin.isTTY && process.stderr.isTTY;

/** Prompts on the terminal. Any response except `y` or `yes` declines, and so does the end of the input. */
export async function confirm(prompt: string): Promise<boolean> {
  process.stderr.write(`${prompt} [y/N] `);
  const lines = createInterface({ input: process.stdin, terminal: false });
  try {
    for await (const line of lines) return /^y(es)?$/i.test(line.trim());
    return false;
  } finally {
    lines.close();
  }
}

/** Prints the warnings about a change that can delete data. On a terminal, it then throws unless the user confirms. */
export async function confirmWarnings(warnings: readonly string[], { yes }: { readonly yes?: boolean }): Promise<void> {
  if (warnings.length === 0) return;
  for (const warning of warnings) console.error(`warning: ${warning}`);
  if (yes === true || !isInteractive()) return;
  if (!(await confirm('Apply the change?'))) throw new Error('canceled: the configuration is unchanged');
}

/** Runs the shell commands of a documentation page as they are printed, so that a test fails when the page is wrong. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@tidelog/harness';
import { runProgram, type Run } from './run-program.ts';

/**
 * Returns the code blocks between a heading and the next heading of any level.
 *
 * @param page The path of a Markdown file relative to the repository, or a glob for the pages of one guide.
 */
export function sectionBlocks(page: string, heading: string): { language: string; code: string }[] {
  const headingOrBlock = /^#+ (.*)$|^( *)```(\w*)\n([\s\S]*?)^\2```$/gm;
  const paths = globSync(page, { cwd: repositoryRoot });
  if (paths.length === 0) throw new Error(`${page} does not exist`);
  const text = paths.map((path) => readFileSync(join(repositoryRoot, path), 'utf8')).join('\n');
  const blocks = [];
  let section: string | undefined;
  for (const [, title, indent, language, code = ''] of text.matchAll(headingOrBlock)) {
    section = title ?? section;
    if (section === heading && language !== undefined)
      blocks.push({ language, code: code.replaceAll(new RegExp(`^${indent}`, 'gm'), '') });
  }
  return blocks;
}

/**
 * Returns those {@link sectionBlocks} that are in one language.
 *
 * @throws Error if the section does not exist or has no block in that language.
 */
export function codeBlocks(page: string, heading: string, language = 'sh'): [string, ...string[]] {
  const blocks = sectionBlocks(page, heading).filter((block) => block.language === language);
  const [first, ...others] = blocks.map(({ code }) => code);
  if (first === undefined) throw new Error(`${page} has no ${language} block under the heading "${heading}"`);
  return [first, ...others];
}

/** Values for the placeholders that a reader must replace too, such as `registry.example.com`. */
export type Placeholders = Readonly<Record<string, string>>;

export function replacePlaceholders(code: string, placeholders: Placeholders): string {
  return Object.entries(placeholders).reduce((text, [from, to]) => text.replaceAll(from, () => to), code);
}

/** Returns the settings in the first `properties` block of a section. */
export function documentedSettings(
  page: string,
  heading: string,
  placeholders: Placeholders = {},
): Record<string, string> {
  const text = replacePlaceholders(codeBlocks(page, heading, 'properties')[0], placeholders);
  return Object.fromEntries(Array.from(text.matchAll(/^(.+?)=(.*)$/gm), ([, key = '', value = '']) => [key, value]));
}

export interface ShellOptions extends Pick<Run, 'cwd' | 'environment' | 'timeoutMs'> {
  readonly placeholders?: Placeholders;
}

/**
 * Runs commands in one Bash process, by default in the repository's root, and returns their standard output.
 *
 * @throws Error at the first command that fails, even in a pipeline. The message has a trace of the commands.
 */
export function runShell(commands: string, { placeholders = {}, ...options }: ShellOptions = {}): Promise<string> {
  const script = replacePlaceholders(commands, placeholders);
  return runProgram({ program: 'bash', args: ['-exo', 'pipefail', '-c', script], cwd: repositoryRoot, ...options });
}

/**
 * Runs all `sh` blocks of a section with {@link runShell}.
 *
 * @example
 * expect(await runSection('docs/operate/tiered-storage.md', 'Quick start')).toContain('CHECKPOINT AGE');
 */
export function runSection(page: string, heading: string, options?: ShellOptions): Promise<string> {
  return runShell(codeBlocks(page, heading).join(''), options);
}

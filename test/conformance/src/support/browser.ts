/** Chromium and axe-core, for the tests of the console and the playground. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { toolPath } from '@tidelog/harness';
import { chromium, type Browser, type Page } from 'playwright-core';

interface Violation {
  readonly id: string;
  readonly nodes: readonly { readonly html: string }[];
}

/** Stops Chromium from contacting Google's servers at startup. */
const offlineFlags = [
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--no-first-run',
];
const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

export function launchChromium(): Promise<Browser> {
  // Playwright needs an absolute path.
  const executablePath = execFileSync('which', [toolPath('chromium')], { encoding: 'utf8' }).trim();
  return chromium.launch({ executablePath, args: offlineFlags });
}

/** Returns the accessibility violations of the page in its current state. */
export async function violationsOf(page: Page): Promise<string[]> {
  if (await page.evaluate('window.axe === undefined')) await page.evaluate(axe);
  // A page's content security policy can block the preload, which only the rules for audio and orientation use.
  const { violations } = await page.evaluate<{ violations: readonly Violation[] }>('axe.run({ preload: false })');
  return violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join(' ')}`);
}

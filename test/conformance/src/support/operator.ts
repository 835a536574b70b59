import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import type { NodeSettings } from '@tidelog/config';
import { repositoryRoot, tidelogCommand, type NodeProcess } from '@tidelog/harness';
import { expect } from 'vitest';
import { codeBlocks, replacePlaceholders, runShell, type Placeholders } from './documented-commands.ts';
import { waitTimeoutMs } from './timeouts.ts';

/** Polls slowly, because each attempt starts a process. */
const polling = { timeout: waitTimeoutMs, interval: 1500 };

/** The shell of a guide's reader: an empty directory, with `tidelog` on the path and pointed at a cluster. */
export class Operator implements Disposable {
  readonly directory = mkdtempSync(join(tmpdir(), 'tidelog-operator-'));
  readonly #bootstrap: string;
  readonly #placeholders: Placeholders;

  /** `placeholders` apply to every command. */
  constructor(bootstrap: string, placeholders: Placeholders = {}) {
    this.#bootstrap = bootstrap;
    this.#placeholders = placeholders;
    const { program, args } = tidelogCommand();
    const command = [program, ...args].map((word) => `"${word}"`).join(' ');
    writeFileSync(this.path('tidelog'), `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o755 });
  }

  path(name: string): string {
    return join(this.directory, name);
  }

  /** Runs commands, and returns their standard output. Rejects at the first one that fails. */
  run(commands: string, placeholders: Placeholders = {}): Promise<string> {
    return runShell(replacePlaceholders(commands, placeholders), {
      cwd: this.directory,
      placeholders: this.#placeholders,
      environment: {
        PATH: `${this.directory}${delimiter}${process.env['PATH']}`,
        KAFKA_BOOTSTRAP_SERVERS: this.#bootstrap,
        XDG_CONFIG_HOME: this.path('config'),
      },
    });
  }

  /** Runs all `sh` blocks of a section. */
  follow(page: string, heading: string, placeholders?: Placeholders): Promise<string> {
    return this.run(codeBlocks(page, heading).join(''), placeholders);
  }

  /** Runs a single command of a page. Fails if the page no longer has it. */
  step(page: string, command: string, placeholders?: Placeholders): Promise<string> {
    expect(readFileSync(join(repositoryRoot, page), 'utf8')).toContain(command);
    return this.run(command, placeholders);
  }

  /** Repeats a command until it succeeds and its output matches. */
  async waitFor(command: string, output: RegExp | string = ''): Promise<void> {
    await expect.poll(() => this.run(command), polling).toMatch(output);
  }

  /** Waits until no partition is under-replicated. */
  waitForReplicas(): Promise<void> {
    return this.waitFor('tidelog topics describe --under-replicated-partitions', /^(?!.*REPLICAS)/s);
  }

  /** Writes the numbers from 1 to `count` to a topic. */
  async produceNumbers(topic: string, count: number): Promise<void> {
    await this.run(`seq ${count} | tidelog produce ${topic}`);
  }

  /** Checks that a topic has exactly the numbers from 1 to `count`. */
  async expectNumbers(topic: string, count: number): Promise<void> {
    await this.run(`tidelog consume ${topic} --exit | sort -n | diff - <(seq ${count})`);
  }

  [Symbol.dispose](): void {
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Starts nodes, and waits until all are ready. */
export async function start(...nodes: readonly NodeProcess[]): Promise<void> {
  for (const node of nodes) node.spawn();
  await Promise.all(nodes.map((node) => node.ready()));
}

/** Restarts one node at a time, with changed settings. */
export async function restart(nodes: readonly NodeProcess[], changes: NodeSettings = {}): Promise<void> {
  for (const node of nodes) {
    expect(await node.signal('SIGTERM')).toBe(0);
    node.configure(changes);
    await start(node);
  }
}

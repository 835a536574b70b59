/**
 * `tidelog debug metadata-shell`: the equivalent of kafka-metadata-shell. It reads one node's files and needs no
 * broker.
 */
import { createInterface } from 'node:readline/promises';
import { createNodeWorld, silentLogger } from '@tidelog/base';
import { readImage, type MetadataFiles } from '@tidelog/server';
import type { Command } from 'commander';
import { commands, MetadataShell } from '../../metadata-shell/core/shell.ts';
import { printError, printLines } from '../../support/escaped-console.ts';

const help = `
Commands (as arguments or at the interactive prompt):${commands}

Examples:
  tidelog debug metadata-shell --directory data/broker-1/__cluster_metadata-0
  tidelog debug metadata-shell --directory data/broker-1/__cluster_metadata-0 cat /topics/byName/orders`;

export function addMetadataShell(debug: Command): void {
  debug
    .command('metadata-shell')
    .description("browse the cluster metadata (topics, brokers, configs) in a node's metadata log")
    .argument('[command...]', 'command to run; starts an interactive shell if omitted')
    .option('-d, --directory <path>', "path of a node's __cluster_metadata-0 directory")
    .option('-s, --snapshot <file>', 'path of a single snapshot file (.checkpoint)')
    .addHelpText('after', help)
    .action(run);
}

async function run(command: readonly string[], files: MetadataFiles): Promise<void> {
  if ((files.directory === undefined) === (files.snapshot === undefined)) {
    throw new Error('specify exactly one of --directory <path to __cluster_metadata-0> and --snapshot <file>');
  }
  const shell = new MetadataShell(readImage(createNodeWorld().disk, silentLogger, files));
  if (command.length > 0) print(shell.run(command));
  else await runInteractive(shell);
}

async function runInteractive(shell: MetadataShell): Promise<void> {
  const lines = createInterface({
    input: process.stdin,
    output: process.stdout,
    completer: (line: string) => shell.complete(line),
  });
  const prompt = (): void => {
    lines.setPrompt(`${shell.path} > `);
    lines.prompt();
  };
  prompt();
  for await (const line of lines) {
    const words = line.trim().split(/\s+/);
    if (words[0] === 'exit' || words[0] === 'quit') break;
    try {
      print(shell.run(words));
    } catch (error) {
      printError(error);
    }
    prompt();
  }
  lines.close();
}

function print(text: string): void {
  if (text !== '') printLines(text.split('\n'));
}

/** `tidelog completion`: prints a shell completion script for all commands and options. */
import { Argument, type Command } from 'commander';
import { completionScript, type CommandTree, type Shell } from '../completion/core/completion-script.ts';

const examples = `
To enable completion, run the command for your shell, or add it to the shell's startup file:
  bash   source <(tidelog completion bash)
  zsh    source <(tidelog completion zsh)          (after compinit)
  fish   tidelog completion fish > ~/.config/fish/completions/tidelog.fish`;

export function addCompletion(program: Command): void {
  program
    .command('completion')
    .description('print a shell completion script for bash, zsh or fish')
    .addArgument(new Argument('<shell>').choices(['bash', 'zsh', 'fish']))
    .addHelpText('after', examples)
    .action((shell: Shell) => void process.stdout.write(completionScript(shell, treeOf(program))));
}

function treeOf(command: Command): CommandTree {
  const help = command.createHelp();
  return {
    name: command.name(),
    description: command.description(),
    commands: help
      .visibleCommands(command)
      .filter((one) => one.name() !== 'help')
      .map(treeOf),
    options: help.visibleOptions(command).map(({ long, short, description, required, optional }) => {
      return { name: long ?? short ?? '', description, hasValue: required || optional };
    }),
  };
}

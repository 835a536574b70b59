/** Generates static completion scripts for bash, zsh and fish, so that pressing Tab does not start a process. */

export interface CommandTree {
  readonly name: string;
  readonly description: string;
  readonly options: readonly CommandOption[];
  readonly commands: readonly CommandTree[];
}

interface CommandOption {
  /** The option's flag, such as `--topic`. */
  readonly name: string;
  readonly description: string;
  readonly hasValue: boolean;
}

export type Shell = 'bash' | 'zsh' | 'fish';

/** A command with its full path, such as `tidelog topics`. */
interface CommandPath {
  readonly path: string;
  readonly command: CommandTree;
}

export function completionScript(shell: Shell, tree: CommandTree): string {
  return { bash, zsh, fish }[shell](tree);
}

function commandPathsOf(command: CommandTree, above = ''): CommandPath[] {
  const path = above === '' ? command.name : `${above} ${command.name}`;
  return [{ path, command }, ...command.commands.flatMap((one) => commandPathsOf(one, path))];
}

/** Returns shell code that determines the current command path from the typed words, skipping arguments. */
function followWords(tree: CommandTree, list: string, last: string): string {
  const known = commandPathsOf(tree)
    .slice(1)
    .map(({ path }) => `"${path}"`);
  return `  for ((i = ${list === 'words' ? 2 : 1}; i < ${last}; i++)); do
    case "$current \${${list}[i]}" in
      ${known.join(' | ')}) current+=" \${${list}[i]}" ;;
    esac
  done`;
}

function bash(tree: CommandTree): string {
  const withValue = new Set(commandPathsOf(tree).flatMap(({ command }) => valued(command)));
  const cases = commandPathsOf(tree).map(({ path, command }) => {
    const words = [...command.commands, ...command.options].map(({ name }) => name);
    return `    "${path}") found="${words.join(' ')}" ;;`;
  });
  return `# bash completion for ${tree.name}. Add to ~/.bashrc: source <(${tree.name} completion bash)
_${tree.name}() {
  local current=${tree.name} found i
  # After an option that takes a value, fall back to file name completion.
  case "\${COMP_WORDS[COMP_CWORD - 1]}" in
    ${[...withValue].join(' | ')}) return ;;
  esac
${followWords(tree, 'COMP_WORDS', 'COMP_CWORD')}
  case "$current" in
${cases.join('\n')}
  esac
  COMPREPLY=($(compgen -W "$found" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _${tree.name} ${tree.name}
`;
}

function zsh(tree: CommandTree): string {
  const described = (list: readonly { readonly name: string; readonly description: string }[]): string =>
    list.map(({ name, description }) => quoted(`${name}:${description}`)).join(' ');
  const cases = commandPathsOf(tree).map(({ path, command }) => {
    return `    "${path}") subcommands=(${described(command.commands)}); flags=(${described(command.options)}) ;;`;
  });
  return `#compdef ${tree.name}
# zsh completion for ${tree.name}. Add to ~/.zshrc after compinit: source <(${tree.name} completion zsh)
_${tree.name}() {
  local current=${tree.name} i
  local -a subcommands flags
${followWords(tree, 'words', 'CURRENT')}
  case "$current" in
${cases.join('\n')}
  esac
  (( $#subcommands )) && _describe command subcommands
  _describe -o option flags
  (( $#subcommands )) || _files
}
compdef _${tree.name} ${tree.name}
`;
}

function fish(tree: CommandTree): string {
  const paths = commandPathsOf(tree);
  const lines = paths.flatMap(({ path, command }) => {
    const here = `complete -c ${tree.name} -n ${quoted(`__${tree.name}_at "${path}"`)}`;
    return [
      ...command.commands.map(({ name, description }) => `${here} -f -a ${name} -d ${quoted(description)}`),
      ...command.options.map(({ name, description, hasValue }) => {
        const option = name.startsWith('--') ? `-l ${name.slice(2)}` : `-s ${name.slice(1)}`;
        return `${here} ${option}${hasValue ? ' -r' : ''} -d ${quoted(description)}`;
      }),
    ];
  });
  return `# fish completion for ${tree.name}. Save as ~/.config/fish/completions/${tree.name}.fish
set -g __${tree.name}_paths ${paths.map(({ path }) => `"${path}"`).join(' ')}
function __${tree.name}_at
  set -l current ${tree.name}
  for word in (commandline -opc)[2..-1]
    contains -- "$current $word" $__${tree.name}_paths; and set current "$current $word"
  end
  test "$current" = "$argv[1]"
end
${lines.join('\n')}
`;
}

function valued({ options }: CommandTree): string[] {
  return options.filter(({ hasValue }) => hasValue).map(({ name }) => name);
}

/** Quotes text as a single shell word. */
function quoted(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`;
}

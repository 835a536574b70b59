/** The commands of the metadata shell, modeled on kafka-metadata-shell. */
import { escapeLine, MultilineError } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import { find, childrenOf, nodeAt, plain, rootOf, type TreeNode } from './image-tree.ts';

export const commands = `
  ls [path]          list a directory
  cd [path]          change the current directory
  cat <path>         print a file or directory as JSON, recursively
  find <text>        list the paths under the current directory whose name contains the text
  pwd                print the current directory
  exit               leave the shell`;

export class MetadataShell {
  readonly #root: TreeNode;
  #current: TreeNode;

  constructor(image: MetadataImage) {
    this.#root = rootOf(image);
    this.#current = this.#root;
  }

  get path(): string {
    return `/${this.#current.path.join('/')}`;
  }

  /** Runs a command and returns its output. Throws for an unknown command or path. */
  run([command = '', ...names]: readonly string[]): string {
    const node = (): TreeNode => nodeAt(this.#root, this.#current, names[0] ?? '');
    switch (command) {
      case '':
        return '';
      case 'ls':
        return [...(childrenOf(node().value)?.keys() ?? names.slice(0, 1))].map(escapeLine).join('\n');
      case 'cd':
        this.#current = this.#directory(names[0] === undefined ? this.#root : node());
        return '';
      case 'cat':
        return JSON.stringify(plain(node().value), undefined, 2);
      case 'find':
        return [...find(this.#current, names[0] ?? '')].map(escapeLine).join('\n');
      case 'pwd':
        return escapeLine(this.path);
      case 'help':
        return commands;
      default:
        throw new MultilineError(`unknown command ${command}. Available commands:${commands}`.split('\n'));
    }
  }

  /** Returns the path completions for the last word of a line, in the format that readline expects. */
  complete(line: string): [string[], string] {
    const word = line.slice(line.lastIndexOf(' ') + 1);
    const above = word.slice(0, word.lastIndexOf('/') + 1);
    try {
      const parts = childrenOf(nodeAt(this.#root, this.#current, above).value) ?? new Map();
      return [[...parts.keys()].map((name) => above + name).filter((path) => path.startsWith(word)), word];
    } catch {
      return [[], word];
    }
  }

  #directory(node: TreeNode): TreeNode {
    if (childrenOf(node.value) === undefined)
      throw new Error(`/${node.path.join('/')} is not a directory; use cat to print it`);
    return node;
  }
}

/** The commands of the metadata shell, modeled on kafka-metadata-shell. */
import type { MetadataImage } from '@tidelog/metadata';
import { find, partsOf, placeAt, plain, rootOf, type Place } from './image-tree.ts';

export const commands = `
  ls [path]          list a directory
  cd [path]          change the current directory
  cat <path>         print a file or directory as JSON, recursively
  find <text>        list the paths under the current directory whose name contains the text
  pwd                print the current directory
  exit               leave the shell`;

export class MetadataShell {
  readonly #root: Place;
  #here: Place;

  constructor(image: MetadataImage) {
    this.#root = rootOf(image);
    this.#here = this.#root;
  }

  get path(): string {
    return `/${this.#here.path.join('/')}`;
  }

  /** Runs a command and returns its output. Throws for an unknown command or path. */
  run([command = '', ...names]: readonly string[]): string {
    const place = (): Place => placeAt(this.#root, this.#here, names[0] ?? '');
    switch (command) {
      case '':
        return '';
      case 'ls':
        return [...(partsOf(place().value)?.keys() ?? [names[0]])].join('\n');
      case 'cd':
        this.#here = this.#directory(names[0] === undefined ? this.#root : place());
        return '';
      case 'cat':
        return JSON.stringify(plain(place().value), undefined, 2);
      case 'find':
        return [...find(this.#here, names[0] ?? '')].join('\n');
      case 'pwd':
        return this.path;
      case 'help':
        return commands;
      default:
        throw new Error(`unknown command ${command}. Available commands:${commands}`);
    }
  }

  /** Returns the path completions for the last word of a line, in the format that readline expects. */
  complete(line: string): [string[], string] {
    const word = line.slice(line.lastIndexOf(' ') + 1);
    const above = word.slice(0, word.lastIndexOf('/') + 1);
    try {
      const parts = partsOf(placeAt(this.#root, this.#here, above).value) ?? new Map();
      return [[...parts.keys()].map((name) => above + name).filter((path) => path.startsWith(word)), word];
    } catch {
      return [[], word];
    }
  }

  #directory(place: Place): Place {
    if (partsOf(place.value) === undefined)
      throw new Error(`/${place.path.join('/')} is not a directory; use cat to print it`);
    return place;
  }
}

/** Splits Protobuf source text into tokens, and reads the names, literals and options that they form. */
import { maxSchemaDepth, type StepBudget } from '../format.ts';
import { parseInteger, unescape } from './scalars.ts';
import { invalid, isIdentifier, type Option, type OptionValue, type SourceFile } from './source-file.ts';

const skipped = /\s+|\/\/[^\n]*|\/\*[^]*?\*\//;
const token = /[A-Za-z_]\w*|\.?\d(?:[eE][+-]|[\w.])*|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|\/(?!\*)|[-=;:,.(){}<>[\]]/;

export class Tokens {
  readonly #file: SourceFile;
  readonly #tokens: string[] = [];
  readonly #lines: number[] = [];
  #position = 0;

  constructor(text: string, file: SourceFile, budget: StepBudget) {
    this.#file = file;
    const pattern = new RegExp(`${skipped.source}|(${token.source})`, 'y');
    let line = 1;
    while (pattern.lastIndex < text.length) {
      const start = pattern.lastIndex;
      const match = pattern.exec(text);
      if (!match) {
        const problem = /["'/]/.test(text.charAt(start)) ? 'unterminated string or comment' : 'unexpected character';
        throw invalid(file.origin, line, `${problem} at ${JSON.stringify(text.slice(start, start + 20))}`);
      }
      if (match[1] === undefined) {
        for (let at = start; at < pattern.lastIndex; at++) if (text[at] === '\n') line++;
        continue;
      }
      budget.spend();
      this.#tokens.push(match[1]);
      this.#lines.push(line);
    }
  }

  get line(): number {
    return this.#lines[this.#position] ?? this.#lines.at(-1) ?? 1;
  }

  /** Returns an empty string at the end of the text. */
  peek(ahead = 0): string {
    return this.#tokens[this.#position + ahead] ?? '';
  }

  fail(problem: string): never {
    throw invalid(this.#file.origin, this.line, problem);
  }

  expected(what: string): never {
    this.fail(`expected ${what}, but found ${this.peek() ? `'${this.peek()}'` : 'the end of the text'}`);
  }

  checkDepth(depth: number): void {
    if (depth > maxSchemaDepth) this.fail(`the nesting depth exceeds the limit of ${maxSchemaDepth}`);
  }

  /** Consumes and returns the next token if it is one of the given ones. */
  accept(...choices: string[]): string | undefined {
    return choices.includes(this.peek()) ? this.#next() : undefined;
  }

  expect(text: string): void {
    if (!this.accept(text)) this.expected(`'${text}'`);
  }

  identifier(): string {
    return isIdentifier(this.peek()) ? this.#next() : this.expected('a name');
  }

  /** Reads a dotted name, which may start with a dot. */
  name(): string {
    let name = (this.accept('.') ?? '') + this.identifier();
    while (this.accept('.')) name += `.${this.identifier()}`;
    return name;
  }

  int32(): number {
    const value = Number(parseInteger((this.accept('-') ?? '') + this.peek()));
    if (value !== (value | 0)) this.expected('a 32-bit integer');
    this.#next();
    return value;
  }

  isAtString(): boolean {
    return /^["']/.test(this.peek());
  }

  /** Reads and joins adjacent string literals. */
  string(): Buffer {
    const parts: Buffer[] = [];
    while (this.isAtString()) {
      parts.push(unescape(this.peek().slice(1, -1)) ?? this.expected('a string with valid escape sequences'));
      this.#next();
    }
    return parts.length > 0 ? Buffer.concat(parts) : this.expected('a string');
  }

  list<T>(readItem: () => T, separator = ','): T[] {
    const items = [readItem()];
    while (this.accept(separator)) items.push(readItem());
    return items;
  }

  /** Reads `name = value`. */
  option(): Option {
    const line = this.line;
    const name = this.list(() => (this.accept('(') ? `(${this.#nameUntil(')')})` : this.identifier()), '.');
    this.checkDepth(name.length);
    this.expect('=');
    const option = { name, value: this.#value(1) };
    this.#file.lines.set(option, line);
    return option;
  }

  #next(): string {
    return this.#tokens[this.#position++] ?? '';
  }

  #nameUntil(close: string): string {
    const name = this.list(() => this.name(), '/').join('/');
    this.expect(close);
    return name;
  }

  #value(depth: number): OptionValue {
    if (this.isAtString()) return this.string();
    const open = this.accept('{', '<');
    if (open) return this.#aggregate(open === '{' ? '}' : '>', depth);
    const sign = this.accept('-') ?? '';
    return /^\.?\w/.test(this.peek()) ? sign + this.#next() : this.expected('a value');
  }

  /** Reads a message in the text format. A list becomes one field for each item. */
  #aggregate(close: string, depth: number): Option[] {
    this.checkDepth(depth);
    const fields: Option[] = [];
    while (!this.accept(close)) {
      const name = [this.accept('[') ? `[${this.#nameUntil(']')}]` : this.identifier()];
      const readField = (): number => fields.push({ name, value: this.#value(depth + 1) });
      this.accept(':');
      if (!this.accept('[')) readField();
      else if (!this.accept(']')) {
        this.list(readField);
        this.expect(']');
      }
      this.accept(',', ';');
    }
    return fields;
  }
}

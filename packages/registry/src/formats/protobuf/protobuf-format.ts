/**
 * The Protobuf format. A schema is source text, which Java clients send, or a base64 file descriptor, which Confluent's
 * Node and Python clients send. The registry stores text, so a descriptor is printed and then handled as that text.
 */
import { fromBinary, toBinary } from '@bufbuild/protobuf';
import { type DescriptorProto, FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt';
import { maxSchemaDepth, type ParsedSchema, type SchemaFormat, type SchemaSource, StepBudget } from '../format.ts';
import { builtInFile } from './built-in-files.ts';
import { findIncompatibilities } from './compatibility.ts';
import { type Definition, link, type LinkedFile, type Symbols } from './linker.ts';
import { normalize } from './normalize.ts';
import { OptionCodec } from './options.ts';
import { parseText } from './parser.ts';
import { print } from './printer.ts';
import { fail, invalid, type SourceFile, sourceFile } from './source-file.ts';
import { validate } from './validate.ts';

export interface ParsedProtobuf extends ParsedSchema {
  /** A base64 FileDescriptorProto named `default`, with resolved type names as protoc writes them. */
  readonly serialized: string;
  readonly file: LinkedFile;
}

export const protobufFormat: SchemaFormat<ParsedProtobuf> = {
  parse(source, budget) {
    const loader = new Loader(source.references, budget);
    const given = read(source.text, 'Protobuf schema', budget);
    const parsed = isDescriptor(source.text) ? convertToText(given, loader, budget) : given;
    // Linking replaces the type names, which the canonical text keeps as written.
    const canonical = print(parsed, budget);
    const { file, options } = loader.linkRoot(parsed);
    file.proto.name = 'default';
    const serialized = Buffer.from(toBinary(FileDescriptorProtoSchema, file.proto)).toString('base64');
    options.decode(true);
    normalize(file);
    return { canonical, normalized: print(file, budget), serialized, file };
  },
  compare: (reader, writer, { budget }) => findIncompatibilities(reader.file, writer.file, budget),
};

/** Source text has punctuation that base64 lacks, unless it is only a comment. */
function isDescriptor(text: string): boolean {
  return /^[A-Za-z\d][A-Za-z\d+/\r\n]*={0,2}$/.test(text.trim());
}

function read(text: string, origin: string, budget: StepBudget): SourceFile {
  if (!isDescriptor(text)) return parseText(text, origin, budget);
  budget.spend(text.length >> 3);
  try {
    const options = { recursionLimit: 2 * maxSchemaDepth };
    return sourceFile(origin, fromBinary(FileDescriptorProtoSchema, Buffer.from(text, 'base64'), options));
  } catch (error) {
    throw invalid(origin, undefined, `expected source text or a base64 file descriptor: ${(error as Error).message}`);
  }
}

function convertToText(descriptor: SourceFile, loader: Loader, budget: StepBudget): SourceFile {
  const { file, options } = loader.linkRoot(descriptor);
  options.decode(false);
  for (const field of file.definitions) {
    // A relative type name is kept, as in Confluent's registry, unless it could be a keyword.
    if (field.kind === 'field' && /^[A-Z]/.test(field.spelling)) field.proto.typeName = field.spelling;
  }
  const text = parseText(print(file, budget), 'text form of the Protobuf descriptor', budget);
  const order = (messages: readonly DescriptorProto[]): string =>
    messages.map((message) => `${message.name}(${order(message.nestedType)})`).join();
  if (order(text.proto.messageType) === order(file.proto.messageType)) return text;
  return fail(file, file, 'source text cannot declare the groups and messages of this descriptor in their order');
}

let standardSymbols: Symbols | undefined;

/** Finds the standard options, and Confluent's, which its registry accepts without an import. */
function findStandard(name: string): Definition | undefined {
  standardSymbols ??= new Loader([], new StepBudget()).symbolsOf('confluent/meta.proto');
  return standardSymbols.get(name);
}

/** Loads imports from the references or the built-in files. The name of a reference identifies its file. */
class Loader {
  readonly #references: Map<string, string>;
  readonly #budget: StepBudget;
  readonly #symbols: Symbols = new Map();
  readonly #files = new Map<string, LinkedFile>();
  /** The chain of imports that is being loaded. */
  readonly #loading = new Set<string>();

  constructor(references: SchemaSource['references'], budget: StepBudget) {
    this.#references = new Map(references.map(({ name, text }) => [name, text]));
    this.#budget = budget;
  }

  /** Links a file without making its definitions known to the files that are linked later. */
  linkRoot(source: SourceFile): { file: LinkedFile; options: OptionCodec } {
    const imports = this.#imports(source);
    return this.#link(source, imports, new Map(this.#symbols));
  }

  symbolsOf(builtInName: string): Symbols {
    this.#load(builtInName, builtInFile(builtInName)!);
    return this.#symbols;
  }

  #link(source: SourceFile, imports: LinkedFile[], symbols: Symbols): { file: LinkedFile; options: OptionCodec } {
    const file = link(source, imports, symbols, this.#budget);
    const options = new OptionCodec(file, symbols, findStandard, this.#budget);
    options.encode();
    validate(file, this.#budget);
    return { file, options };
  }

  #imports(source: SourceFile): LinkedFile[] {
    const { dependency, optionDependency } = source.proto;
    const seen = new Set<string>();
    const files = [...dependency, ...optionDependency].map((name) => {
      const reject = (problem: string): never => fail(source, source, `the import "${name}" ${problem}`);
      if (seen.has(name)) reject('is listed twice');
      seen.add(name);
      if (this.#loading.has(name)) reject(`is part of a cycle: ${[...this.#loading, name].join(' -> ')}`);
      if (this.#loading.size > 2 * maxSchemaDepth) reject('is at the end of too long a chain of imports');
      const text = () => this.#references.get(name) ?? builtInFile(name);
      return this.#files.get(name) ?? this.#load(name, text() ?? reject('is not found. Add a reference with that name'));
    });
    return files.slice(0, dependency.length);
  }

  #load(name: string, text: string): LinkedFile {
    this.#loading.add(name);
    const source = read(text, `Protobuf import "${name}"`, this.#budget);
    const { file } = this.#link(source, this.#imports(source), this.#symbols);
    this.#loading.delete(name);
    this.#files.set(name, file);
    return file;
  }
}

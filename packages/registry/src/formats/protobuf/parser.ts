/**
 * Parses Protobuf source text: proto2, proto3 and editions.
 *
 * protobufjs cannot do this job, as `protobufjs-limits.test.ts` shows. Its tree rounds 64-bit values and does not
 * distinguish public imports, or a string from an enum value in an option. Its tokenizer corrupts `\u` escapes.
 */
import { create } from '@bufbuild/protobuf';
import * as wkt from '@bufbuild/protobuf/wkt';
import { FieldDescriptorProto_Label as Label, FieldDescriptorProto_Type as Type } from '@bufbuild/protobuf/wkt';
import type { StepBudget } from '../format.ts';
import { scalarTypes } from './scalars.ts';
import { type Element, mapEntryName, maxEnumNumber, maxFieldNumber, type Option } from './source-file.ts';
import { type SourceFile, sourceFile } from './source-file.ts';
import { Tokens } from './tokens.ts';

/** The declarations of a file or a message. */
interface Scope {
  readonly depth: number;
  readonly messages: wkt.DescriptorProto[];
  readonly enums: wkt.EnumDescriptorProto[];
  readonly extensions: wkt.FieldDescriptorProto[];
}

const editions = new Map([
  ['2023', wkt.Edition.EDITION_2023],
  ['2024', wkt.Edition.EDITION_2024],
]);

export function parseText(text: string, origin: string, budget: StepBudget): SourceFile {
  const file = sourceFile(origin, create(wkt.FileDescriptorProtoSchema));
  new Parser(file, new Tokens(text, file, budget)).parse();
  return file;
}

class Parser {
  readonly #file: SourceFile;
  readonly #proto: wkt.FileDescriptorProto;
  readonly #in: Tokens;

  constructor(file: SourceFile, tokens: Tokens) {
    this.#file = file;
    this.#proto = file.proto;
    this.#in = tokens;
  }

  parse(): void {
    const proto = this.#proto;
    const scope = { depth: 0, messages: proto.messageType, enums: proto.enumType, extensions: proto.extension };
    if (!this.#in.peek()) this.#in.expected('a declaration');
    this.#syntax();
    this.#statements(proto, '', () => {
      if (this.#in.accept('import')) this.#import();
      else if (this.#in.accept('service')) this.#service();
      else if (!proto.package && this.#in.accept('package')) {
        proto.package = this.#in.name();
        this.#in.expect(';');
      } else if (!this.#declaration(scope)) this.#in.expected('a declaration, such as a message');
    });
  }

  #syntax(): void {
    const keyword = this.#in.accept('syntax', 'edition');
    if (!keyword) return;
    this.#in.expect('=');
    const value = this.#in.string().toString();
    const edition = keyword === 'edition' ? editions.get(value) : undefined;
    if (edition) Object.assign(this.#proto, { syntax: 'editions', edition });
    else if (keyword === 'syntax' && value === 'proto3') this.#proto.syntax = value;
    else if (keyword !== 'syntax' || value !== 'proto2') {
      this.#in.fail(`unsupported ${keyword} "${value}": expected syntax proto2 or proto3, or edition 2023 or 2024`);
    }
    this.#in.expect(';');
  }

  #import(): void {
    const { dependency, optionDependency, publicDependency, weakDependency } = this.#proto;
    const modifier = this.#in.accept('public', 'weak', 'option');
    if (modifier === 'public') publicDependency.push(dependency.length);
    if (modifier === 'weak') weakDependency.push(dependency.length);
    (modifier === 'option' ? optionDependency : dependency).push(this.#in.string().toString());
    this.#in.expect(';');
  }

  #located<T extends object>(part: T): T {
    this.#file.lines.set(part, this.#in.line);
    return part;
  }

  /** Reads the options of `owner` and other statements, up to the token `close`. */
  #statements(owner: Element, close: string, readStatement: () => unknown): void {
    const options: Option[] = [];
    while (this.#in.peek() !== close) {
      if (this.#in.accept('option')) {
        options.push(this.#in.option());
        this.#in.expect(';');
      } else if (!this.#in.accept(';')) readStatement();
    }
    if (options.length > 0) this.#file.options.set(owner, options);
  }

  #block(owner: Element, readStatement: () => unknown): void {
    this.#in.expect('{');
    this.#statements(owner, '}', readStatement);
    this.#in.expect('}');
  }

  #bracketedOptions(owners: readonly Element[]): void {
    if (!this.#in.accept('[')) return;
    const options = this.#in.list(() => this.#in.option());
    for (const owner of owners) this.#file.options.set(owner, options);
    this.#in.expect(']');
  }

  /** Reads a message, an enum or an `extend` block. Returns false if the next statement is something else. */
  #declaration(scope: Scope): boolean {
    const hasVisibility = this.#proto.edition >= wkt.Edition.EDITION_2024 && /^(message|enum)$/.test(this.#in.peek(1));
    const visibility = hasVisibility ? this.#in.accept('export', 'local') : undefined;
    const keyword = this.#in.accept('message', 'enum', 'extend');
    if (keyword === 'extend') this.#extend(scope);
    else if (keyword) {
      const name = this.#in.identifier();
      const type = keyword === 'enum' ? this.#enum(name, scope) : this.#message(name, scope);
      if (visibility === 'export') type.visibility = wkt.SymbolVisibility.VISIBILITY_EXPORT;
      if (visibility === 'local') type.visibility = wkt.SymbolVisibility.VISIBILITY_LOCAL;
    }
    return keyword !== undefined;
  }

  #message(name: string, parent: Scope): wkt.DescriptorProto {
    const message = this.#located(create(wkt.DescriptorProtoSchema, { name }));
    const { nestedType: messages, enumType: enums, extension: extensions } = message;
    const scope = { depth: parent.depth + 1, messages, enums, extensions };
    this.#in.checkDepth(scope.depth);
    parent.messages.push(message);
    this.#block(message, () => {
      if (this.#in.accept('oneof')) this.#oneof(message, scope);
      else if (this.#in.accept('reserved')) this.#reserved(message);
      else if (this.#in.accept('extensions')) this.#extensionRanges(message);
      else if (!this.#declaration(scope)) message.field.push(this.#field(scope, 'message'));
    });
    const names = new Set([...message.field, ...message.oneofDecl].map((member) => member.name));
    for (const field of message.field) {
      // Confluent puts map entries after the declared messages, and records identify their message by index.
      const entry = this.#file.maps.get(field);
      if (entry) messages.push(entry);
      if (!field.proto3Optional) continue;
      let name = field.name.replace(/^_?/, '_');
      while (names.has(name)) name = `X${name}`;
      names.add(name);
      field.oneofIndex = message.oneofDecl.push(create(wkt.OneofDescriptorProtoSchema, { name })) - 1;
    }
    return message;
  }

  #oneof(message: wkt.DescriptorProto, scope: Scope): void {
    const oneof = this.#located(create(wkt.OneofDescriptorProtoSchema, { name: this.#in.identifier() }));
    const oneofIndex = message.oneofDecl.push(oneof) - 1;
    this.#block(oneof, () => message.field.push(Object.assign(this.#field(scope, 'oneof'), { oneofIndex })));
  }

  #extend(scope: Scope): void {
    const extendee = this.#in.name();
    this.#in.expect('{');
    while (!this.#in.accept('}')) {
      if (!this.#in.accept(';')) scope.extensions.push(Object.assign(this.#field(scope, 'extend'), { extendee }));
    }
  }

  #field(scope: Scope, block: 'message' | 'oneof' | 'extend'): wkt.FieldDescriptorProto {
    const { syntax } = this.#proto;
    const label = this.#in.accept('optional', 'required', 'repeated');
    const isMap = this.#in.peek() === 'map' && this.#in.peek(1) === '<';
    if (isMap && block !== 'message') this.#in.fail(`a map is not allowed in ${block} blocks`);
    if (label && (isMap || block === 'oneof')) this.#in.fail(`a map or a field in a oneof cannot be ${label}`);
    if (!label && !syntax && !isMap && block !== 'oneof') this.#in.expected('optional, required or repeated in proto2');
    if ((label === 'required' && syntax) || (label === 'optional' && syntax === 'editions')) {
      this.#in.fail(`the label ${label} is not allowed in ${syntax}`);
    }
    const entryFields = isMap ? this.#mapTypes() : undefined;
    const isGroup = !isMap && this.#in.accept('group');
    if (isGroup && syntax) this.#in.fail(`a group is not allowed in ${syntax}`);
    const field = this.#fieldOfType(isMap || isGroup ? '' : this.#in.name());
    if (label === 'required') field.label = Label.REQUIRED;
    if (label === 'repeated' || isMap) field.label = Label.REPEATED;
    if (label === 'optional' && syntax) field.proto3Optional = true;
    field.name = this.#in.identifier();
    this.#in.expect('=');
    field.number = this.#in.int32();
    this.#bracketedOptions([field]);
    if (entryFields) this.#mapEntry(field, entryFields);
    if (isGroup) {
      this.#message(field.name, scope);
      return Object.assign(field, { type: Type.GROUP, typeName: field.name, name: field.name.toLowerCase() });
    }
    this.#in.expect(';');
    return field;
  }

  #fieldOfType(typeName: string): wkt.FieldDescriptorProto {
    const type = scalarTypes.get(typeName);
    const init = type ? { type, label: Label.OPTIONAL } : { typeName, label: Label.OPTIONAL };
    return this.#located(create(wkt.FieldDescriptorProtoSchema, init));
  }

  #mapTypes(): wkt.FieldDescriptorProto[] {
    this.#in.expect('map');
    this.#in.expect('<');
    const key = Object.assign(this.#fieldOfType(this.#in.name()), { name: 'key', number: 1 });
    this.#in.expect(',');
    const value = Object.assign(this.#fieldOfType(this.#in.name()), { name: 'value', number: 2 });
    this.#in.expect('>');
    return [key, value];
  }

  #mapEntry(field: wkt.FieldDescriptorProto, entryFields: wkt.FieldDescriptorProto[]): void {
    field.typeName = mapEntryName(field.name);
    const init = { name: field.typeName, field: entryFields, options: { mapEntry: true } };
    this.#file.maps.set(field, this.#located(create(wkt.DescriptorProtoSchema, init)));
    // The key and the value inherit the features of the map.
    const features = this.#file.options.get(field)?.filter((option) => option.name[0] === 'features');
    if (features?.length) for (const entryField of entryFields) this.#file.options.set(entryField, features);
  }

  /** In a descriptor, the end of a range is inclusive for an enum and exclusive for a message. */
  #range(isEnum: boolean): { start: number; end: number } {
    const start = this.#in.int32();
    const max = isEnum ? maxEnumNumber : maxFieldNumber;
    let last = start;
    if (this.#in.accept('to')) last = this.#in.accept('max') ? max : this.#in.int32();
    return { start, end: isEnum ? last : last + 1 };
  }

  #reserved(owner: wkt.DescriptorProto | wkt.EnumDescriptorProto): void {
    const hasRanges = /^[-\d]/.test(this.#in.peek());
    this.#in.list(() => {
      if (!hasRanges) {
        const isQuoted = this.#proto.syntax !== 'editions';
        return owner.reservedName.push(isQuoted ? this.#in.string().toString() : this.#in.identifier());
      }
      return 'value' in owner
        ? owner.reservedRange.push(create(wkt.EnumDescriptorProto_EnumReservedRangeSchema, this.#range(true)))
        : owner.reservedRange.push(create(wkt.DescriptorProto_ReservedRangeSchema, this.#range(false)));
    });
    this.#in.expect(';');
  }

  #extensionRanges(message: wkt.DescriptorProto): void {
    const ranges = this.#in.list(() => create(wkt.DescriptorProto_ExtensionRangeSchema, this.#range(false)));
    for (const range of ranges) message.extensionRange.push(range);
    this.#bracketedOptions(ranges);
    this.#in.expect(';');
  }

  #enum(name: string, scope: Scope): wkt.EnumDescriptorProto {
    const type = this.#located(create(wkt.EnumDescriptorProtoSchema, { name }));
    scope.enums.push(type);
    this.#block(type, () => {
      if (this.#in.accept('reserved')) return this.#reserved(type);
      const value = this.#located(create(wkt.EnumValueDescriptorProtoSchema, { name: this.#in.identifier() }));
      type.value.push(value);
      this.#in.expect('=');
      value.number = this.#in.int32();
      this.#bracketedOptions([value]);
      return this.#in.expect(';');
    });
    return type;
  }

  #service(): void {
    const service = this.#located(create(wkt.ServiceDescriptorProtoSchema, { name: this.#in.identifier() }));
    this.#proto.service.push(service);
    this.#block(service, () => {
      this.#in.expect('rpc');
      const method = this.#located(create(wkt.MethodDescriptorProtoSchema, { name: this.#in.identifier() }));
      service.method.push(method);
      this.#methodType(method, 'inputType', 'clientStreaming');
      this.#in.expect('returns');
      this.#methodType(method, 'outputType', 'serverStreaming');
      if (!this.#in.accept(';')) this.#block(method, () => this.#in.expected('an option'));
    });
  }

  #methodType(
    method: wkt.MethodDescriptorProto,
    type: 'inputType' | 'outputType',
    streaming: 'clientStreaming' | 'serverStreaming',
  ): void {
    this.#in.expect('(');
    if (this.#in.accept('stream')) method[streaming] = true;
    method[type] = this.#in.name();
    this.#in.expect(')');
  }
}

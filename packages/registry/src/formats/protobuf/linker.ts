/** Declares the names of a file, and resolves the type names that it uses. */
import type * as wkt from '@bufbuild/protobuf/wkt';
import { FeatureSet_MessageEncoding, FieldDescriptorProto_Type as Type } from '@bufbuild/protobuf/wkt';
import { maxSchemaDepth, type StepBudget } from '../format.ts';
import { scalarNames } from './scalars.ts';
import { type Element, fail, isIdentifier, type SourceFile } from './source-file.ts';

interface Declaration<Kind, Proto> {
  readonly kind: Kind;
  /** The full name, without a leading dot. */
  readonly name: string;
  readonly proto: Proto;
  readonly file: LinkedFile;
}

export interface MessageType extends Declaration<'message', wkt.DescriptorProto> {
  readonly fields: Field[];
  readonly byNameOrNumber: Map<string | number, Field>;
}

export interface EnumType extends Declaration<'enum', wkt.EnumDescriptorProto> {
  readonly byNameOrNumber: Map<string | number, wkt.EnumValueDescriptorProto>;
}

/** A field of a message, or an extension. */
export interface Field extends Declaration<'field', wkt.FieldDescriptorProto> {
  /** The type name as written. Linking replaces the one in `proto` with the full name. */
  readonly spelling: string;
  /** Undefined for an extension. */
  readonly parent: MessageType | undefined;
  type?: MessageType | EnumType;
  extendee?: MessageType;
}

export type Definition = MessageType | EnumType | Field | Declaration<'package' | 'other', Element>;

export interface LinkedFile extends SourceFile {
  /** The file's definitions, each after its parent. */
  readonly definitions: Definition[];
  /** The files that an import of this file makes visible: itself and its public imports. */
  readonly exported: Set<LinkedFile>;
}

/** Definitions by full name. An extension also has the key that `extensionKey` returns. */
export type Symbols = Map<string, Definition>;

/** Every use of a type repeats its full name in a descriptor, so the length of that name needs a limit. */
const maxNameLength = 2000;

export function extensionKey(extendee: MessageType, number: number): string {
  return `${extendee.name}:${number}`;
}

export function join(scope: string, name: string): string {
  return scope ? `${scope}.${name}` : name;
}

export function parentOf(name: string): string {
  return name.slice(0, Math.max(0, name.lastIndexOf('.')));
}

/** Yields the scopes in which to search for a relative name, from the innermost to the root. */
export function* scopesOf(scope: string, name: string, budget: StepBudget): Generator<string> {
  for (let outer = name.startsWith('.') ? '' : scope; ; outer = parentOf(outer)) {
    budget.spend(1 + ((outer.length + name.length) >> 5));
    yield outer;
    if (!outer) return;
  }
}

/** True if the field's message is encoded as a group, without a length prefix. */
export function isDelimited({ proto, type, file, parent }: Field): boolean {
  if (type?.kind !== 'message' || type.proto.options?.mapEntry || parent?.proto.options?.mapEntry) return false;
  const encoding = proto.options?.features?.messageEncoding || file.proto.options?.features?.messageEncoding;
  return proto.type === Type.GROUP || encoding === FeatureSet_MessageEncoding.DELIMITED;
}

/** Adds the file's definitions to `symbols`, which must contain those of its imports. */
export function link(source: SourceFile, imports: LinkedFile[], symbols: Symbols, budget: StepBudget): LinkedFile {
  const file: LinkedFile = { ...source, definitions: [], exported: new Set() };
  file.exported.add(file);
  for (const index of new Set(source.proto.publicDependency)) {
    const imported = imports[index] ?? fail(file, file, `public import ${index} is not in the list of imports`);
    for (const other of imported.exported) file.exported.add(other);
  }
  const visible = new Set([file, ...imports.flatMap((imported) => [...imported.exported])]);
  new Linker(file, visible, symbols, budget).link();
  return file;
}

class Linker {
  readonly #file: LinkedFile;
  readonly #visible: Set<LinkedFile>;
  readonly #symbols: Symbols;
  readonly #budget: StepBudget;

  constructor(file: LinkedFile, visible: Set<LinkedFile>, symbols: Symbols, budget: StepBudget) {
    this.#file = file;
    this.#visible = visible;
    this.#symbols = symbols;
    this.#budget = budget;
  }

  link(): void {
    const { proto, definitions } = this.#file;
    let scope = '';
    for (const part of proto.package ? proto.package.split('.') : []) {
      scope = this.#declare({ kind: 'package', ...this.#named(scope, proto, part) }).name;
    }
    this.#declareTypes(scope, proto, 1);
    for (const service of proto.service) {
      const { name } = this.#declare({ kind: 'other', ...this.#named(scope, service) });
      for (const method of service.method) {
        this.#declare({ kind: 'other', ...this.#named(name, method) });
        method.inputType = `.${this.#resolveMessage(name, method.inputType, method).name}`;
        method.outputType = `.${this.#resolveMessage(name, method.outputType, method).name}`;
      }
    }
    for (const definition of definitions) if (definition.kind === 'field') this.#resolveField(definition);
  }

  #named<Proto extends { name: string }>(scope: string, proto: Proto, ownName = proto.name) {
    const name = join(scope, ownName);
    if (!isIdentifier(ownName)) fail(this.#file, proto, `"${ownName}" in "${scope}" is not a valid name`);
    if (name.length > maxNameLength) fail(this.#file, proto, `${name} is longer than ${maxNameLength} characters`);
    this.#budget.spend(1 + (name.length >> 5));
    return { name, proto, file: this.#file };
  }

  #declare<T extends Definition>(definition: T): T {
    const other = this.#symbols.get(definition.name);
    if (other && (other.kind !== 'package' || definition.kind !== 'package')) {
      const place = other.file === this.#file ? '' : ` in ${other.file.origin}`;
      fail(this.#file, definition.proto, `${definition.name} is already defined${place}`);
    }
    this.#symbols.set(definition.name, definition);
    this.#file.definitions.push(definition);
    return definition;
  }

  #declareTypes(scope: string, parent: wkt.FileDescriptorProto | wkt.DescriptorProto, depth: number): void {
    for (const proto of 'messageType' in parent ? parent.messageType : parent.nestedType) {
      if (depth > maxSchemaDepth) fail(this.#file, proto, `the nesting depth exceeds the limit of ${maxSchemaDepth}`);
      const type: MessageType = { kind: 'message', ...this.#named(scope, proto), fields: [], byNameOrNumber: new Map() };
      this.#declare(type);
      for (const oneof of proto.oneofDecl) this.#declare({ kind: 'other', ...this.#named(type.name, oneof) });
      for (const member of proto.field) {
        const field = this.#declareField(type.name, member, type);
        const other = type.byNameOrNumber.get(member.number);
        if (other) fail(this.#file, member, `${field.name} reuses field number ${member.number} of ${other.name}`);
        type.fields.push(field);
        type.byNameOrNumber.set(member.name, field).set(member.number, field);
      }
      this.#declareTypes(type.name, proto, depth + 1);
    }
    for (const proto of parent.enumType) {
      const type = this.#declare<EnumType>({ kind: 'enum', ...this.#named(scope, proto), byNameOrNumber: new Map() });
      for (const value of proto.value) {
        // A value is a sibling of its enum, not a child.
        this.#declare({ kind: 'other', ...this.#named(scope, value) });
        type.byNameOrNumber.set(value.name, value);
        if (!type.byNameOrNumber.has(value.number)) type.byNameOrNumber.set(value.number, value);
      }
    }
    for (const extension of parent.extension) this.#declareField(scope, extension);
  }

  #declareField(scope: string, proto: wkt.FieldDescriptorProto, parent?: MessageType): Field {
    const field: Field = { kind: 'field', ...this.#named(scope, proto), spelling: proto.typeName, parent };
    if (!parent !== !proto.extendee) return this.#declare(field);
    return fail(this.#file, proto, `${field.name} must have an extendee if and only if it is an extension`);
  }

  #resolveField(field: Field): void {
    const { proto } = field;
    const scope = parentOf(field.name);
    if (proto.typeName) {
      field.type = this.#resolve(scope, proto.typeName, proto);
      const allowed = field.type.kind === 'enum' ? [Type.ENUM] : [Type.MESSAGE, Type.GROUP];
      if (!Object.hasOwn(proto, 'type')) proto.type = field.type.kind === 'enum' ? Type.ENUM : Type.MESSAGE;
      if (!allowed.includes(proto.type)) fail(this.#file, proto, `the type of ${field.name} contradicts its type name`);
      proto.typeName = `.${field.type.name}`;
    } else if (!Object.hasOwn(proto, 'type') || !scalarNames.has(proto.type)) {
      fail(this.#file, proto, `${field.name} has no type`);
    }
    if (!proto.extendee) return;
    field.extendee = this.#resolveMessage(scope, proto.extendee, proto);
    proto.extendee = `.${field.extendee.name}`;
    const key = extensionKey(field.extendee, proto.number);
    const other = this.#symbols.get(key);
    if (other) fail(this.#file, proto, `${field.name} reuses extension number ${proto.number} of ${other.name}`);
    this.#symbols.set(key, field);
  }

  #resolveMessage(scope: string, name: string, user: Element): MessageType {
    const type = this.#resolve(scope, name, user);
    return type.kind === 'message' ? type : fail(this.#file, user, `expected a message, but ${name} is an enum`);
  }

  #resolve(scope: string, name: string, user: Element): MessageType | EnumType {
    const path = name.replace(/^\./, '');
    let hint = 'Define it, or import the file that defines it';
    for (const outer of scopesOf(scope, name, this.#budget)) {
      const found = this.#symbols.get(join(outer, path));
      if (found?.kind === 'message' || found?.kind === 'enum') {
        if (this.#visible.has(found.file)) return found;
        hint = `It is defined in ${found.file.origin}, which this file must import`;
      }
      // As in protoc, a message that matches the first part of the name hides the outer scopes.
      const first = this.#symbols.get(join(outer, path.replace(/\.[^]*/, '')));
      if (first?.kind === 'message' && this.#visible.has(first.file)) break;
    }
    return fail(this.#file, user, `the type "${name}" in ${scope || 'the file'} is not defined. ${hint}`);
  }
}

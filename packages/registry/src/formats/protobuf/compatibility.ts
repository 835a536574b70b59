/** Finds the reasons why a reader's schema cannot read the records of a writer's schema. */
import { FeatureSet_FieldPresence, FieldDescriptorProto_Label as Label } from '@bufbuild/protobuf/wkt';
import type { Incompatibility, StepBudget } from '../format.ts';
import { extensionKey, type Field, isDelimited, type LinkedFile, type MessageType } from './linker.ts';
import { scalarNames } from './scalars.ts';
import { isInOneof } from './source-file.ts';
import { isPackable } from './validate.ts';

export function findIncompatibilities(reader: LinkedFile, writer: LinkedFile, budget: StepBudget): Incompatibility[] {
  return new Comparison(budget).run(reader, writer);
}

function typeName(field: Field): string {
  return `${isDelimited(field) ? 'group ' : ''}${field.type?.name ?? scalarNames.get(field.proto.type)}`;
}

/** Fields with the same encoding can read each other's values. */
function encodingOf(field: Field): string {
  if (field.type?.kind === 'message') return isDelimited(field) ? 'group' : 'message';
  const scalar = scalarNames.get(field.proto.type) ?? 'enum';
  if (/^(u?int..|bool|enum)$/.test(scalar)) return 'varint';
  if (scalar.startsWith('sint')) return 'zigzag';
  return scalar === 'string' ? 'bytes' : scalar.replace('sfixed', 'fixed');
}

function isRequired({ proto }: Field): boolean {
  const presence = proto.options?.features?.fieldPresence;
  return proto.label === Label.REQUIRED || presence === FeatureSet_FieldPresence.LEGACY_REQUIRED;
}

function oneofOf(field: Field | undefined): string | undefined {
  return field && isInOneof(field.proto) ? field.parent?.proto.oneofDecl[field.proto.oneofIndex]?.name : undefined;
}

/** Returns the file's messages by name, and its extensions by extendee and number. */
function comparedDefinitions(file: LinkedFile): Map<string, MessageType | Field> {
  const found = new Map<string, MessageType | Field>();
  for (const it of file.definitions) {
    if (it.kind === 'message') found.set(it.name, it);
    if (it.kind === 'field' && it.extendee) found.set(extensionKey(it.extendee, it.proto.number), it);
  }
  return found;
}

class Comparison {
  readonly #budget: StepBudget;
  readonly #found: Incompatibility[] = [];
  /** The pairs of reader and writer types. Iteration visits each once, including those that are added meanwhile. */
  readonly #pairs = new Map<string, [MessageType, MessageType]>();

  constructor(budget: StepBudget) {
    this.#budget = budget;
  }

  run(reader: LinkedFile, writer: LinkedFile): Incompatibility[] {
    const readerPackage = reader.proto.package;
    const writerPackage = writer.proto.package;
    if (readerPackage !== writerPackage) {
      const problem = `is the writer's package, but the reader's is "${readerPackage}"`;
      this.#report('PACKAGE_CHANGED', writerPackage || '""', problem);
      return this.#found;
    }
    this.#budget.spend(reader.definitions.length + writer.definitions.length);
    const readable = comparedDefinitions(reader);
    for (const [key, written] of comparedDefinitions(writer)) {
      const read = readable.get(key);
      if (written.kind === 'field') {
        if (read?.kind === 'field') this.#compareFields(read, written);
      } else if (written.proto.options?.mapEntry) continue;
      else if (read?.kind === 'message') this.#enqueue(read, written);
      else this.#report('MESSAGE_REMOVED', key, "is a message in the writer's schema that the reader's lacks");
    }
    for (const [read, written] of this.#pairs.values()) this.#compareMessages(read, written);
    return this.#found;
  }

  #report(type: string, path: string, problem: string): void {
    this.#budget.spend(1 + ((path.length + problem.length) >> 5));
    this.#found.push({ type, path, description: `${path} ${problem}.` });
  }

  #enqueue(reader: MessageType, writer: MessageType): void {
    this.#pairs.set(`${reader.name} ${writer.name}`, [reader, writer]);
  }

  #compareMessages(reader: MessageType, writer: MessageType): void {
    this.#budget.spend(1 + reader.fields.length + writer.fields.length);
    for (const read of reader.fields) {
      const written = writer.byNameOrNumber.get(read.proto.number);
      if (written) this.#compareFields(read, written);
      if (isRequired(read) && !(written && isRequired(written))) {
        this.#report('REQUIRED_FIELD_ADDED', read.name, 'is required by the reader, but the writer may omit it');
      }
    }
    for (const written of writer.fields) {
      if (!isRequired(written) || reader.byNameOrNumber.has(written.proto.number)) continue;
      this.#report('REQUIRED_FIELD_REMOVED', written.name, 'is required by the writer, but the reader lacks it');
    }
    this.#compareOneofs(reader, writer);
  }

  #compareFields(reader: Field, writer: Field): void {
    const reportTypes = (type: string): void => {
      const types = `is ${typeName(reader)} for the reader, but ${typeName(writer)} for the writer`;
      this.#report(type, reader.name, `(field ${reader.proto.number}) ${types}. Use a new field number`);
    };
    if (encodingOf(reader) !== encodingOf(writer)) {
      reportTypes(reader.type || writer.type ? 'FIELD_KIND_CHANGED' : 'FIELD_SCALAR_KIND_CHANGED');
    } else if (reader.type?.kind === 'message' && writer.type?.kind === 'message') {
      // The name of a map entry follows the name of its field, which may change.
      const isMap = reader.type.proto.options?.mapEntry || writer.type.proto.options?.mapEntry;
      if (isMap || reader.type.name === writer.type.name) this.#enqueue(reader.type, writer.type);
      else reportTypes('FIELD_NAMED_TYPE_CHANGED');
    } else if (isPackable(writer) && writer.proto.label === Label.REPEATED && reader.proto.label !== Label.REPEATED) {
      const problem = 'is singular for the reader, but a repeated number for the writer, which may pack its values';
      this.#report('FIELD_NUMERIC_LABEL_CHANGED', reader.name, problem);
    }
  }

  #compareOneofs(reader: MessageType, writer: MessageType): void {
    const readerOneofs = Map.groupBy(reader.fields, oneofOf);
    for (const [oneof, members] of readerOneofs) {
      if (oneof === undefined) continue;
      const written = members.flatMap((field) => writer.byNameOrNumber.get(field.proto.number) ?? []);
      const [first, ...others] = written;
      const other = others.find((field) => oneofOf(field) === undefined || oneofOf(field) !== oneofOf(first));
      if (!first || !other) continue;
      const isExisting = written.some((field) => oneofOf(field) === oneof);
      const type = isExisting ? 'FIELD_MOVED_TO_EXISTING_ONEOF' : 'MULTIPLE_FIELDS_MOVED_TO_ONEOF';
      const [moved, peer] = oneofOf(other) === oneof ? [first, other] : [other, first];
      const problem = `shares the reader's oneof ${oneof} with ${peer.proto.name}, but the writer may set both`;
      this.#report(type, moved.name, problem);
    }
    for (const [oneof, members] of Map.groupBy(writer.fields, oneofOf)) {
      const readerOneofOf = (field: Field) => oneofOf(reader.byNameOrNumber.get(field.proto.number));
      if (oneof === undefined || !(readerOneofs.has(oneof) || members.some(readerOneofOf))) continue;
      for (const { name } of members.filter((field) => !readerOneofOf(field))) {
        const problem = `is in the writer's oneof ${oneof} but not in the reader's, which would appear to be unset`;
        this.#report('ONEOF_FIELD_REMOVED', name, problem);
      }
    }
  }
}

/** The rules of protoc that remain after linking. Client libraries fail to load a descriptor that breaks them. */
import { FeatureSet_EnumType } from '@bufbuild/protobuf/wkt';
import { FieldDescriptorProto_Label as Label, FieldDescriptorProto_Type as Type } from '@bufbuild/protobuf/wkt';
import type { StepBudget } from '../format.ts';
import { type EnumType, type Field, type LinkedFile, type MessageType, parentOf } from './linker.ts';
import { scalarNames } from './scalars.ts';
import { fail, isIdentifier, isInOneof, mapEntryName, maxFieldNumber, sortBy } from './source-file.ts';

export function validate(file: LinkedFile, budget: StepBudget): void {
  for (const definition of file.definitions) {
    if (definition.kind === 'message') validateMessage(definition);
    if (definition.kind === 'enum') validateEnum(definition);
    if (definition.kind === 'field') validateField(definition, budget);
  }
}

export function isPackable({ proto, type }: Field): boolean {
  return type?.kind !== 'message' && proto.type !== Type.STRING && proto.type !== Type.BYTES;
}

/** Checks that the members, the reserved ranges and the extension ranges of a type do not overlap. */
function validateNumbers({ file, name, proto }: MessageType | EnumType): void {
  const isEnum = 'value' in proto;
  const members = isEnum ? proto.value : proto.field;
  const ranges = [...proto.reservedRange, ...(isEnum ? [] : proto.extensionRange)].map((range) => {
    const last = isEnum ? range.end : range.end - 1;
    const kind = range.$typeName.endsWith('ReservedRange') ? 'reserved' : 'extension';
    const text = `the ${kind} range ${range.start} to ${last}`;
    if (last < range.start || (!isEnum && (range.start < 1 || last > maxFieldNumber))) {
      fail(file, proto, `${text} of ${name} is empty or out of bounds`);
    }
    return { first: range.start, last, text, part: proto as object };
  });
  const reservedNames = new Set(proto.reservedName);
  if (reservedNames.size < proto.reservedName.length) fail(file, proto, `${name} reserves a name twice`);
  if (file.proto.syntax === 'editions' && !proto.reservedName.every(isIdentifier)) {
    fail(file, proto, `${name} reserves a name that is not an identifier`);
  }
  const numbers = new Set<number>();
  for (const member of members) {
    const { number } = member;
    if (reservedNames.has(member.name)) fail(file, member, `the name of ${name}.${member.name} is reserved`);
    const text = `number ${number} of ${member.name}`;
    if (!numbers.has(number)) ranges.push({ first: number, last: number, text, part: member });
    else if (isEnum && !proto.options?.allowAlias) {
      fail(file, member, `${name}.${member.name} reuses number ${number}. Change it, or set the option allow_alias`);
    }
    numbers.add(number);
  }
  sortBy(ranges, (range) => range.first).forEach((range, index) => {
    const previous = ranges[index - 1];
    if (!previous || previous.last < range.first) return;
    fail(file, range.part, `in ${name}, ${range.text} conflicts with ${previous.text}`);
  });
}

function validateEnum(type: EnumType): void {
  const { file, name, proto } = type;
  const openness = proto.options?.features?.enumType || file.proto.options?.features?.enumType;
  const isOpen = /^(proto3|editions)$/.test(file.proto.syntax) && openness !== FeatureSet_EnumType.CLOSED;
  const first = proto.value[0] ?? fail(file, proto, `the enum ${name} has no values`);
  if (isOpen && first.number !== 0) fail(file, first, `the first value of ${name} must be 0, but is ${first.number}`);
  validateNumbers(type);
}

function validateMessage(type: MessageType): void {
  const { file, name, proto } = type;
  const isProto3 = file.proto.syntax === 'proto3';
  validateNumbers(type);
  if (isProto3 && proto.extensionRange.length > 0) fail(file, proto, `${name} cannot have extension ranges in proto3`);
  const usedOneofs = new Set<number>();
  const jsonNames = new Set<string>();
  for (const field of proto.field) {
    if (Object.hasOwn(field, 'oneofIndex')) usedOneofs.add(field.oneofIndex);
    if (isInOneof(field) && !proto.oneofDecl[field.oneofIndex]) {
      fail(file, field, `${name}.${field.name} is in oneof ${field.oneofIndex}, which does not exist`);
    }
    if (isProto3 && jsonNames.has(field.jsonName)) {
      fail(file, field, `${name}.${field.name} reuses the JSON name "${field.jsonName}"`);
    }
    jsonNames.add(field.jsonName);
  }
  const emptyOneof = proto.oneofDecl.find((_, index) => !usedOneofs.has(index));
  if (emptyOneof) fail(file, emptyOneof, `the oneof ${name}.${emptyOneof.name} has no fields`);
  if (proto.options?.mapEntry) validateMapEntry(type);
}

function validateMapEntry({ file, name, proto }: MessageType): void {
  const shape = proto.field.map((field) => `${field.label === Label.OPTIONAL ? field.name : ''}=${field.number}`);
  const { nestedType, enumType, extension, extensionRange, oneofDecl } = proto;
  const extras = [nestedType, enumType, extension, extensionRange, oneofDecl, proto.reservedRange, proto.reservedName];
  if (shape.join() !== 'key=1,value=2' || extras.some((list) => list.length > 0)) {
    fail(file, proto, `the map entry ${name} must contain only the fields key = 1 and value = 2`);
  }
  if (!/int|fixed|bool|string/.test(scalarNames.get(proto.field[0]!.type) ?? '')) {
    fail(file, proto, `the key of the map entry ${name} must be an integer, a bool or a string`);
  }
}

function validateField(field: Field, budget: StepBudget): void {
  const { file, name, proto, type, extendee } = field;
  const { number } = proto;
  const check = (isValid: unknown, problem: string): unknown => isValid || fail(file, proto, `${name} ${problem}`);
  const isSibling = type && parentOf(type.name) === parentOf(name);
  const isRepeated = proto.label === Label.REPEATED;
  check(number >= 1 && number <= maxFieldNumber, `has field number ${number}: expected 1 to ${maxFieldNumber}`);
  check(number < 19_000 || number > 19_999, `has field number ${number}, but Protobuf reserves 19000 to 19999`);
  check(!proto.options?.packed || (isRepeated && isPackable(field)), 'is packed, but is not a repeated numeric field');
  if (proto.type === Type.GROUP) {
    const groupName = type!.proto.name;
    const isNamedRight = /^[A-Z]/.test(groupName) && groupName.toLowerCase() === proto.name;
    check(isSibling && isNamedRight, 'is a group, so its type must have its name and start with a capital letter');
  }
  if (type?.kind === 'message' && type.proto.options?.mapEntry) {
    const isOwner = isSibling && isRepeated && !extendee && type.proto.name === mapEntryName(proto.name);
    check(isOwner, `uses the map entry ${type.name} of another field. Declare it as map<K, V>`);
  }
  if (type?.kind === 'enum' && file.proto.syntax === 'proto3' && !extendee) {
    check(/^(proto3|editions)$/.test(type.file.proto.syntax), `is in proto3, but uses the proto2 enum ${type.name}`);
  }
  if (!extendee) return;
  const ranges = extendee.proto.extensionRange;
  budget.spend(ranges.length);
  const isInRange = ranges.some((range) => range.start <= number && number < range.end);
  check(isInRange, `has field number ${number}, which is not in an extension range of ${extendee.name}`);
  check(proto.label !== Label.REQUIRED, 'is an extension, so it cannot be required');
  const isOption = /^google\.protobuf\.\w+Options$/.test(extendee.name);
  check(isOption || file.proto.syntax !== 'proto3', `extends ${extendee.name}, but proto3 can extend only options`);
}

/** Removes the differences between files that have no meaning. The indexes of the declared messages never change. */
import type * as wkt from '@bufbuild/protobuf/wkt';
import type { LinkedFile, MessageType } from './linker.ts';
import { isGroup } from './printer.ts';
import { sortBy } from './source-file.ts';

/** Changes the file in place. Its options must be in their decoded form. */
export function normalize(file: LinkedFile): void {
  const { proto } = file;
  const sorted = proto.dependency.toSorted();
  const newIndex = (index: number): number => sorted.indexOf(proto.dependency[index]!);
  proto.publicDependency = proto.publicDependency.map(newIndex);
  proto.weakDependency = proto.weakDependency.map(newIndex);
  proto.dependency = sorted;
  proto.optionDependency.sort();
  for (const service of sortBy(proto.service, nameOf)) sortBy(service.method, nameOf);
  sortDeclarations(proto);
  for (const definition of file.definitions) {
    if (definition.kind === 'enum') {
      // The first value is the default.
      const [first, ...others] = definition.proto.value;
      definition.proto.value = [first!, ...sortBy(others, (value) => value.number)];
      mergeReserved(definition.proto, 1);
    } else if (definition.kind === 'message') {
      const message = definition.proto;
      // The order of groups determines the indexes of their messages.
      if (!message.field.some(isGroup)) sortBy(message.field, (field) => field.number);
      sortBy(message.extensionRange, (range) => range.start);
      sortDeclarations(message);
      mergeReserved(message, 0);
      restoreMaps(definition);
    }
  }
}

function nameOf({ name }: { name: string }): string {
  return name;
}

function sortDeclarations(parent: wkt.FileDescriptorProto | wkt.DescriptorProto): void {
  sortBy(parent.enumType, nameOf);
  sortBy(parent.extension, nameOf);
}

/** `gap` is the distance from the end of a range to the start of an adjacent one. */
function mergeReserved(owner: { reservedName: string[]; reservedRange: { start: number; end: number }[] }, gap: number) {
  owner.reservedName.sort();
  const ranges = sortBy(owner.reservedRange, (range) => range.start);
  owner.reservedRange = [];
  for (const range of ranges) {
    const previous = owner.reservedRange.at(-1);
    if (previous && previous.end + gap === range.start) previous.end = range.end;
    else owner.reservedRange.push(range);
  }
}

/** Turns the last entry messages into `map<K, V>`. An entry before a declared message affects its index, and stays. */
function restoreMaps({ file, proto, fields }: MessageType): void {
  const optionsOf = (element: wkt.DescriptorProto | wkt.FieldDescriptorProto) => file.options.get(element) ?? [];
  const users = Map.groupBy(fields, (field) => field.type?.proto);
  for (const entry of proto.nestedType.toReversed()) {
    const [user, otherUser] = users.get(entry) ?? [];
    const isPlain = entry.field.flatMap(optionsOf).every((option) => option.name[0] === 'features');
    if (!entry.options?.mapEntry || optionsOf(entry).length > 1 || !isPlain || !user || otherUser) return;
    file.maps.set(user.proto, entry);
  }
}

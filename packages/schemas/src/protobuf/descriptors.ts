/** Reads the schemas that a registry returns for `format=serialized`. */
import { create, fromBinary } from '@bufbuild/protobuf';
import { DescriptorProtoSchema, FileDescriptorProtoSchema, MessageOptionsSchema } from '@bufbuild/protobuf/wkt';
import type { DescriptorProto, FileDescriptorProto } from '@bufbuild/protobuf/wkt';
import type { NamedSchema } from '../registry-client.ts';
import { commonTypes } from './generated/common-types.ts';

/** Returns undefined for source text, which a registry returns if it does not support `format=serialized`. */
export function parseDescriptor(schema: string): FileDescriptorProto | undefined {
  return /[;{]/.test(schema) ? undefined : fromBinary(FileDescriptorProtoSchema, Buffer.from(schema, 'base64'));
}

/** Returns the descriptors of the built-in common types, of the imports, and last of the schema. */
export function parseFiles(schema: string, imports: readonly NamedSchema[]): FileDescriptorProto[] {
  const builtIn = commonTypes.filter(({ name }) => !imports.some((one) => one.name === name));
  return [...builtIn, ...imports, { name: '', schema }].map(({ name, schema }) => {
    const file = parseDescriptor(schema);
    if (file === undefined) throw new Error('The registry does not support format=serialized for Protobuf schemas');
    return Object.assign(file, { name });
  });
}

const commentsAndStrings = /\/\/.*|\/\*[^]*?\*\/|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'/g;
const outlineTokens = /\b(?:message\s+(\w+)\s*|group\s+(\w+)\s*=[^;{]*)\{|\bmap\s*<|\bmap_entry\s*=\s*true|[{}]/g;

/** Returns a descriptor with only the package and the messages of source text. That suffices to resolve indexes. */
export function outlineOf(source: string): FileDescriptorProto {
  const text = source.replaceAll(commentsAndStrings, ' ');
  const root = create(DescriptorProtoSchema);
  const options = create(MessageOptionsSchema, { mapEntry: true });
  const enclosing: DescriptorProto[] = [];
  const entries: DescriptorProto[] = [];
  for (const [token, message, group] of text.matchAll(outlineTokens)) {
    const parent = enclosing.at(-1) ?? root;
    const name = message ?? group;
    if (name !== undefined) {
      enclosing.push(create(DescriptorProtoSchema, { name }));
      parent.nestedType.push(enclosing.at(-1) as DescriptorProto);
    } else if (token === '{') enclosing.push(parent);
    else if (token === '}') enclosing.pop();
    else if (token.endsWith('<')) entries.push(parent);
    else parent.options = options;
  }
  // As in the descriptors of a registry, implicit map entries follow the declared messages.
  for (const { nestedType } of entries) nestedType.push(create(DescriptorProtoSchema, { options }));
  const packageName = /(?:^|[;}])\s*package\s+([\w.]+)\s*;/.exec(text)?.[1] ?? '';
  return create(FileDescriptorProtoSchema, { package: packageName, messageType: root.nestedType });
}

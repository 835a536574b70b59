/** Compiles Protobuf source text for the console, which also decodes with registries that return only text. */
import { toBinary } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt';
import { type SchemaSource, StepBudget } from '../format.ts';
import type { LinkedFile } from './linker.ts';
import { protobufFormat } from './protobuf-format.ts';

/**
 * Returns the base64 descriptors of a schema and of the files whose types it uses, except for the well-known types.
 * Each import comes after its own imports.
 */
export function descriptorsOf(source: SchemaSource): { schema: string; imports: { name: string; schema: string }[] } {
  const { serialized, file: root } = protobufFormat.parse(source, new StepBudget());
  const files = new Set<LinkedFile>();
  const addImports = (file: LinkedFile): void => {
    for (const definition of file.definitions) {
      const used = definition.kind === 'field' ? definition.type?.file : undefined;
      if (used === undefined || used === file || files.has(used) || used.proto.package === 'google.protobuf') continue;
      addImports(used);
      files.add(used);
    }
  };
  addImports(root);
  const imports = Array.from(files, ({ origin, proto }) => {
    return { name: origin, schema: Buffer.from(toBinary(FileDescriptorProtoSchema, proto)).toString('base64') };
  });
  return { schema: serialized, imports };
}

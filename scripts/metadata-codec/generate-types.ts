/** Generates the TypeScript types of the metadata records, with the comments from metadata.proto. */
import type protobuf from 'protobufjs';
import { absenceOf, mappingOf, wrappedField, type Schema } from './schema.ts';

const imports = `import type { Uuid } from '@tidelog/base';
import type { MessageExtras, RecordExtras } from '../record-extras.ts';`;
const commentColumns = 112;

export function generateTypes(schema: Schema): string {
  const recordNames = [...schema.records.keys()].map(({ name }) => name);
  return [
    imports,
    ...schema.interfaces.map((message) => interfaceOf(message, schema.records.get(message))),
    ...schema.enums.map(enumOf),
    `export type MetadataRecord = ${recordNames.join(' | ')};`,
  ].join('\n\n');
}

function interfaceOf(message: protobuf.Type, envelopeField: protobuf.Field | undefined): string {
  const base = envelopeField === undefined ? 'MessageExtras' : 'RecordExtras';
  return [
    `${docComment(message)}export interface ${message.name} extends ${base} {`,
    ...(envelopeField === undefined ? [] : [`readonly type: '${envelopeField.name}';`]),
    ...message.fieldsArray.map(propertyOf),
    '}',
  ].join('\n');
}

function propertyOf(field: protobuf.Field): string {
  const value = wrappedField(field.resolvedType) ?? field;
  const { typeScriptType } = mappingOf(value);
  const type = value.repeated ? `readonly ${typeScriptType}[]` : typeScriptType;
  const declaration = { default: `: ${type}`, null: `: ${type} | null`, omitted: `?: ${type}` }[absenceOf(field)];
  return `${docComment(field)}readonly ${field.name}${declaration};`;
}

function enumOf(declared: protobuf.Enum): string {
  const { name, values } = declared;
  const type = `export type ${name} = ${Object.values(values).join(' | ')};`;
  return `${docComment(declared)}${type}\nexport const ${name} = ${JSON.stringify(values)} as const;`;
}

function docComment({ comment }: protobuf.ReflectionObject): string {
  if (comment === null) return '';
  if (comment.length <= commentColumns && !comment.includes('\n')) return `/** ${comment} */\n`;
  return `/**\n * ${comment.replaceAll('\n', '\n * ')}\n */\n`;
}

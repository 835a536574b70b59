/** Names and formats the schemas of the schema registry. */
import type { SubjectView } from '../api/schemas.ts';

/** Indentation can multiply the size of a deeply nested schema. A schema that would exceed this is left as it is. */
const maxIndentedLength = 4 * 1024 * 1024;
const jsonTokens = /"[^"\\]*(?:\\.[^"\\]*)*"?|\{\}|\[\]|[{}[\],:]|[^\s"{}[\],:]+/g;

/** Returns the topic whose ACLs apply to a subject. An external registry's subject can start with a context. */
export function topicOfSubject(subject: string): string {
  return subject.replace(/^:\.[^:]*:/, '').replace(/(?<=.)-(key|value)$/, '');
}

/** Indents an Avro or JSON schema. It works on tokens, because parsing would round 64-bit numbers. */
export function schemaText({ schemaType, schema }: Pick<SubjectView, 'schemaType' | 'schema'>): string {
  if (schemaType === 'PROTOBUF') return schema;
  let text = '';
  let depth = 0;
  const newLine = (change: number): string => `\n${'  '.repeat((depth = Math.max(0, depth + change)))}`;
  for (const [token] of schema.matchAll(jsonTokens)) {
    if (token === '}' || token === ']') text += newLine(-1) + token;
    else if (token === '{' || token === '[' || token === ',') text += token + newLine(token === ',' ? 0 : 1);
    else text += token === ':' ? ': ' : token;
    if (text.length > maxIndentedLength) return schema;
  }
  return text;
}

/** Generates the files in packages/metadata/src/generated from metadata.proto. */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { format } from 'oxfmt';
import { generateCodec } from './generate-codec.ts';
import { generateTypes } from './generate-types.ts';
import { parseSchema } from './schema.ts';

const root = resolve(import.meta.dirname, '../..');
const header = '// Generated from metadata.proto by `npm run generate`. Do not edit.\n';

/** Returns the formatted content of each generated file, keyed by its absolute path. */
export async function generateFiles(): Promise<Map<string, string>> {
  const schema = parseSchema(readFileSync(join(root, 'packages/metadata/metadata.proto'), 'utf8'));
  const style = JSON.parse(readFileSync(join(root, '.oxfmtrc.json'), 'utf8')) as Parameters<typeof format>[2];
  const sources = { 'records.ts': generateTypes(schema), 'codec.ts': generateCodec(schema) };
  const files = new Map<string, string>();
  for (const [name, source] of Object.entries(sources)) {
    const { code, errors } = await format(name, header + source, style);
    if (errors.length > 0) throw new Error(`the generated ${name} has a syntax error: ${errors[0]?.message}`);
    files.set(join(root, 'packages/metadata/src/generated', name), code);
  }
  return files;
}

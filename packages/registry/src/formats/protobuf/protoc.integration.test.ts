import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { clone, createFileRegistry, fromBinary, toBinary, toJson } from '@bufbuild/protobuf';
import { type FileDescriptorProto, FileDescriptorProtoSchema, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { describe, expect, test } from 'vitest';
import { builtInFile } from './built-in-files.ts';
import { corpus, parse } from './testing/corpus.ts';

const protoc = join(dirname(createRequire(import.meta.url).resolve('protoc/package.json')), 'protoc.cjs');

function compile(files: Record<string, string>) {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-protoc-'));
  try {
    const builtIn = ['confluent/meta.proto', 'google/type/money.proto'].map((name) => [name, builtInFile(name)!]);
    for (const [name, text] of [...Object.entries(files), ...builtIn] as [string, string][]) {
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), text);
    }
    const options = { cwd: directory, stdio: 'pipe' } as const;
    execFileSync(process.execPath, [protoc, '-I.', '--include_imports', '-oout', ...Object.keys(files)], options);
    return fromBinary(FileDescriptorSetSchema, readFileSync(join(directory, 'out')));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

function base64(file: FileDescriptorProto): string {
  return Buffer.from(toBinary(FileDescriptorProtoSchema, file)).toString('base64');
}

const extras = {
  'entry-last.proto': 'syntax = "proto3"; package last; message A { message C {} map<string, C> by_name = 1; }',
  'entry-first.proto': 'syntax = "proto3"; package first; message A { map<string, int64> by_name = 1; message C {} }',
  'retention.proto': 'package retention; message A { extensions 5 [verification = UNVERIFIED]; }',
};
const compiled = compile({ ...corpus, ...extras });
const registry = createFileRegistry(compiled);
const expected = (name: string): FileDescriptorProto => registry.getFile(name)!.proto;
const descriptors = Object.fromEntries(compiled.file.map((file) => [file.name, base64(file)]));

describe.each(Object.entries(corpus))('%s', (name, text) => {
  test('has the descriptor that protoc generates', () => {
    const actual = fromBinary(FileDescriptorProtoSchema, Buffer.from(parse(text).serialized, 'base64'));
    // protoc spells some numbers differently.
    const json = (file: FileDescriptorProto): unknown =>
      JSON.parse(JSON.stringify(toJson(FileDescriptorProtoSchema, file, { registry })), (key, value) =>
        key === 'defaultValue' && /^[\d.]+e/.test(value) ? Number(value) : value,
      );
    expect(json(Object.assign(actual, { name }))).toEqual(json(expected(name)));
  });

  test("has the normalized form of protoc's descriptor, also when the references are descriptors", () => {
    expect(parse(descriptors[name]!).normalized).toBe(parse(text).normalized);
    expect(parse(descriptors[name]!, descriptors).normalized).toBe(parse(text).normalized);
  });
});

test.each(['canonical', 'normalized'] as const)('protoc reads the %s texts as the same schemas', (form) => {
  const texts = Object.entries(corpus).map(([name, text]) => [name, parse(text)[form]]);
  const files = compile(Object.fromEntries(texts)).file.filter((file) => file.name in corpus);
  expect(files).toHaveLength(texts.length);
  for (const file of files) expect(parse(base64(file)).normalized).toBe(parse(corpus[file.name]!).normalized);
});

test("a descriptor without default JSON names, as in Python's generated code, has the same normalized form", () => {
  const file = clone(FileDescriptorProtoSchema, expected('base.proto'));
  Reflect.deleteProperty(file.messageType[0]!.field[0]!, 'jsonName');
  expect(base64(file)).not.toBe(descriptors['base.proto']);
  expect(parse(base64(file)).normalized).toBe(parse(corpus['base.proto']!).normalized);
});

test('a text equals its descriptor if protoc puts the map entries after the declared messages', () => {
  expect(parse(descriptors['entry-last.proto']!).normalized).toBe(parse(extras['entry-last.proto']).normalized);
});

test('a text differs from its descriptor if protoc puts a map entry before a declared message', () => {
  const indexOfC = (schema: string): number => {
    const file = fromBinary(FileDescriptorProtoSchema, Buffer.from(parse(schema).serialized, 'base64'));
    return file.messageType[0]!.nestedType.findIndex((message) => message.name === 'C');
  };
  const text = parse(extras['entry-first.proto']);
  const descriptor = parse(descriptors['entry-first.proto']!);
  expect(descriptor.normalized).not.toBe(text.normalized);
  expect([text.canonical, text.normalized].map(indexOfC)).toEqual([0, 0]);
  expect([descriptor.canonical, descriptor.normalized].map(indexOfC)).toEqual([1, 1]);
});

test('only the normalized form omits the options that protoc strips from a descriptor', () => {
  const schema = parse(extras['retention.proto']);
  expect(schema.normalized).toBe(parse(descriptors['retention.proto']!).normalized);
  expect(parse(schema.serialized).canonical).toContain('extensions 5 [verification = UNVERIFIED];');
});

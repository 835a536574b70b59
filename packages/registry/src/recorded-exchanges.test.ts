import { readFileSync } from 'node:fs';
import { fromBinary } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema, type DescriptorProto } from '@bufbuild/protobuf/wkt';
import { silentLogger } from '@tidelog/base';
import { expect, onTestFinished, test } from 'vitest';
import { SchemaRegistryApi } from './schema-registry-api.ts';
import { MemoryStore, MemoryTopic } from './testing/memory-store.ts';
import { TestRegistryWorld } from './testing/test-registry.ts';

interface Exchange {
  readonly method: string;
  readonly path: string;
  readonly body?: object;
  readonly status: number;
  readonly response: object;
}

const exchanges = readFileSync(new URL('testdata/registry-exchanges.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Exchange);

/** Returns the messages of a descriptor in their order, with the fields and the unqualified names of their types. */
function outlineOf(base64: string): string {
  const outline = ({ name, field, nestedType, options }: DescriptorProto): unknown => {
    const fields = field.map((f) => [f.name, f.number, f.label, f.typeName.split('.').at(-1) || f.type]);
    return [name, options?.mapEntry, fields, nestedType.map(outline)];
  };
  const file = fromBinary(FileDescriptorProtoSchema, Buffer.from(base64, 'base64'));
  return JSON.stringify([file.name, file.package, file.syntax, file.messageType.map(outline)]);
}

/** The differences that docs/start/compatibility.md lists. */
function expectedOf({ method, path, status, response }: Exchange): object {
  if (method === 'POST' && /^\/subjects\/map(\?|$)/.test(path)) {
    return { status: 200, response: expect.objectContaining({ subject: 'map', version: 1, id: 11 }) };
  }
  if (path.endsWith('format=serialized')) {
    const outline = outlineOf((response as { schema: string }).schema);
    const schema = expect.toSatisfy((actual: string) => outlineOf(actual) === outline);
    return { status, response: { ...response, schema } };
  }
  return { status, response: status === 200 ? response : { ...response, message: expect.any(String) } };
}

test("the responses match those of Confluent's registry, with the real worker", async () => {
  const store = new MemoryStore(new MemoryTopic());
  const api = new SchemaRegistryApi({ store, world: new TestRegistryWorld(), logger: silentLogger });
  onTestFinished(() => api.close());
  const caller = { principal: 'User:admin', permissions: { onTopic: () => true, altersCluster: () => true } };
  expect(exchanges).toHaveLength(84);
  for (const [index, exchange] of exchanges.entries()) {
    const { method, path: url } = exchange;
    const { status, body } = await api.handle({ method, url, body: JSON.stringify(exchange.body) ?? '', ...caller });
    const response: unknown = JSON.parse(body);
    expect.soft({ status, response }, `line ${index + 1}: ${method} ${url}`).toEqual(expectedOf(exchange));
  }
});

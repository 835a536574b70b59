import { create, toBinary, type MessageInitShape } from '@bufbuild/protobuf';
import { FieldDescriptorProto_Type, FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt';
import { expect, test } from 'vitest';
import { file_payment } from '../testdata/payment_pb.ts';
import { splitPayload } from './message-indexes.ts';
import { protobufCodec } from './protobuf-format.ts';

function roundTrip(schema: string, text: string): string {
  const codec = protobufCodec(schema, [], undefined);
  return codec.decode(Buffer.from(codec.encode(text)));
}

test("a descriptor from Confluent's registry works, although its type names are relative", () => {
  // The response for: package p; message A { map<string, int64> by_name = 1; message C {} C c = 2; }
  const schema =
    'CgdkZWZhdWx0EgFwIlsKAUESGgoHYnlfbmFtZRgBIAMyC0J5TmFtZUVudHJ5EgoKAWMYAigLMgFDGgMKAUMaKQoLQnlOYW1lRW50cnkSCQoD' +
    'a2V5GAEoCRILCgV2YWx1ZRgCKAM6AjgBYgZwcm90bzM=';
  expect(roundTrip(schema, '{"by_name":{"a":9223372036854775807},"c":{}}')).toBe(
    '{"byName":{"a":"9223372036854775807"},"c":{}}',
  );
});

test('a value of a type that only the registry has stays encoded', () => {
  const price = { name: 'price', number: 1, type: FieldDescriptorProto_Type.MESSAGE, typeName: '.google.type.Money' };
  const file: MessageInitShape<typeof FileDescriptorProtoSchema> = {
    syntax: 'proto3',
    dependency: ['google/type/money.proto'],
    messageType: [{ name: 'A', field: [price] }],
  };
  const bytes = toBinary(FileDescriptorProtoSchema, create(FileDescriptorProtoSchema, file));
  expect(roundTrip(Buffer.from(bytes).toString('base64'), '{"price":"EAU="}')).toBe('{"price":"EAU="}');
});

test.each([
  ['counts map entries', [4, 0, 2]],
  ['does not count map entries', [4, 0, 0]],
])('a nested message is found if the producer %s', (_, indexes) => {
  expect(splitPayload(file_payment.proto, Buffer.from([...indexes, 9]))).toEqual([['shop.Payment.Card'], Buffer.of(9)]);
});

test('a payload without message indexes is reported with the likely cause', () => {
  expect(() => splitPayload(file_payment.proto, Buffer.from([8, 1]))).toThrow('@kafkajs/confluent-schema-registry');
});

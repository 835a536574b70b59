import { create, toBinary, type MessageInitShape } from '@bufbuild/protobuf';
import { FieldDescriptorProto_Type, FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt';
import { expect, test } from 'vitest';
import { RegistryClient } from '../registry-client.ts';
import { file_payment, PaymentSchema } from '../testdata/payment_pb.ts';
import { splitPayload } from './message-indexes.ts';
import { protobufCodec, protobufFormat } from './protobuf-format.ts';

type File = MessageInitShape<typeof FileDescriptorProtoSchema>;

const serialize = (file: File): string =>
  Buffer.from(toBinary(FileDescriptorProtoSchema, create(FileDescriptorProtoSchema, file))).toString('base64');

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
  const file: File = {
    syntax: 'proto3',
    dependency: ['google/type/money.proto'],
    messageType: [{ name: 'A', field: [price] }],
  };
  expect(roundTrip(serialize(file), '{"price":"EAU="}')).toBe('{"price":"EAU="}');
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

const { INT32, STRING, MESSAGE } = FieldDescriptorProto_Type;
const siblings = {
  A: { name: 'A', field: [{ name: 'a', number: 1, type: INT32 }] },
  B: { name: 'B', field: [{ name: 'b', number: 1, type: STRING }] },
  E: { name: 'E', options: { mapEntry: true } },
};

test.each([
  ['ABE', 0, [], ['M.A']],
  ['ABE', 1, [10, 0], ['M.B']],
  ['ABE', 1, [8, 1], ['M.A']],
  ['EAB', 1, [8, 1], ['M.A']],
  ['EAB', 1, [10, 0], ['M.B']],
  ['EAB', 1, [], ['M.A', 'M.B']],
  ['EAB', 2, [], ['M.B']],
])('among the siblings %s with the map entry E, index %i and the fields %j mean %j', (order, index, bytes, names) => {
  const nestedType = order.split('').map((name) => siblings[name as 'A']);
  const file = create(FileDescriptorProtoSchema, { messageType: [{ name: 'M', nestedType }] });
  expect(splitPayload(file, Buffer.from([4, 0, 2 * index, ...bytes]))[0]).toEqual(names);
});

test('a record with an Any of an unknown type is valid, and the Any stays encoded', () => {
  const field = [{ name: 'any', number: 1, type: MESSAGE, typeName: '.google.protobuf.Any' }];
  const file = { syntax: 'proto3', dependency: ['google/protobuf/any.proto'], messageType: [{ name: 'A', field }] };
  const any = Buffer.from('\n\x03x/y');
  expect(protobufCodec(serialize(file), [], undefined).decode(Buffer.from([0, 10, any.length, ...any]))).toBe(
    `{"any":"${any.toString('base64')}"}`,
  );
});

test.each([{ paidAt: new Date() }, { fees: new Map([['a', 1n]]) }])(
  'a Date or Map is not written as empty',
  (value) => {
    const format = protobufFormat(new RegistryClient('http://unused'), PaymentSchema, {});
    expect(() => format.encode(value)).toThrow(/Invalid (paidAt|fees)/);
  },
);

/** Structural types for protobuf-es, so that they match the schemas of the application's own copy of that library. */

/** A message schema that protobuf-es 2 has generated, such as `PaymentSchema`. `Shape` is its message type. */
export interface ProtobufSchema<Shape> {
  /** Always `'message'`. */
  readonly kind: 'message';
  /** The message's full name. */
  readonly typeName: string;
  /** Exists only in the type, where protobuf-es records the message type. */
  readonly $codegenv2?: { readonly a: Shape };
}

/** A message, or a plain object with some of its fields, as protobuf-es's `create` accepts. */
export type ProtobufInput<T> = T extends { readonly $typeName: string }
  ? T | { [Key in Exclude<keyof T, '$typeName' | '$unknown'>]?: ProtobufInput<T[Key]> }
  : T extends Uint8Array | bigint | boolean | number | string | undefined
    ? T
    : { [Key in keyof T]: ProtobufInput<T[Key]> };

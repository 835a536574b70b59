/** The properties of decoded records that are not fields of their messages in metadata.proto. */

export interface MessageExtras {
  /** Encoded protobuf fields that this version does not know. Encoding the message writes them back unchanged. */
  readonly unknownFields?: Buffer;
}

export interface RecordExtras extends MessageExtras {
  /** The lowest metadata.version that a node must support to read this record. An older node stops at the record. */
  readonly requiredLevel?: number;
  /** Like `unknownFields`, for the envelope around the record. */
  readonly unknownEnvelopeFields?: Buffer;
}

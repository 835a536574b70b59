/** The fields of a record without its `type` and encoding details. */
import type { RecordExtras } from '../metadata-record.ts';

type State<R> = Omit<R, 'type' | keyof RecordExtras>;

export function withoutExtras<R extends RecordExtras & { readonly type: string }>(record: R): State<R> {
  const { type: _type, requiredLevel: _level, unknownFields: _fields, unknownEnvelopeFields: _more, ...state } = record;
  return state;
}

/** An entry in a segment's `.txnindex` file, describing one aborted transaction. An int16 version precedes it. */
import { int64 } from '../schema/field.ts';
import { data } from '../schema/message.ts';

export const AbortedTxn = data('AbortedTxn', {
  versions: [0, 0],
  fields: {
    producerId: int64(),
    firstOffset: int64(),
    /** The offset of the abort marker. */
    lastOffset: int64(),
    lastStableOffset: int64(),
  },
});

/** The parts of the record batch format that the log reads or writes without a `BatchHeader`. */
import { batchHeaderLength } from '@tidelog/protocol';

export { headerField } from '@tidelog/protocol';

export const currentMagic = 2;
/** The size of the base offset and length fields, which the batch length excludes. */
export const lengthOverhead = 12;
/** The batch length of a batch without records. */
export const minBatchLength: number = batchHeaderLength - lengthOverhead;

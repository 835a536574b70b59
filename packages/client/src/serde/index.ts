/** What @tidelog/schemas needs from the client. Its bundle would contain the whole client if it used the main index. */
export { brandErrorClasses, errorMessage, realTime } from '@tidelog/base';
export { isOpaque, mayHaveUnsafeInteger, parseExactJson, parseJsonAsWritten, stringifyExactJson } from '@tidelog/base';
export { formatDateTime, formatTime, nanosPerDay, parseTime, parseTimestamp } from '@tidelog/base';
export { andThen, type MaybePromise } from '../thenable.ts';
export { invalidRecord, InvalidRecordError, isInvalidRecord } from './invalid-record.ts';
export { jsonReader } from './json-reader.ts';
export { writeChecked } from './json-writer.ts';
export { present, type Serde, type SerdeContext } from './serde.ts';
export { validatorOf, type StandardSchema } from './standard-schema.ts';
export { zodContract, type JsonContract, type ZodValidator } from './zod-contract.ts';

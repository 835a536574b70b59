/** What @tidelog/schemas needs from the client. Its bundle would contain the whole client if it used the main index. */
export { brandErrorClasses, errorMessage, realTime } from '@tidelog/base';
export { invalidRecord, InvalidRecordError, isInvalidRecord } from './invalid-record.ts';
export { present, type Serde, type SerdeContext } from './serde.ts';
export { validatorOf, type StandardSchema } from './standard-schema.ts';

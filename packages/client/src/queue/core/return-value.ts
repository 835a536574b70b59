/** Converts a handler's return value to and from the JSON that a completed job stores. */
import { parseExactJson, stringifyExactJson } from '@tidelog/base';
import { maxReturnValueBytes, type JobReport } from '@tidelog/protocol';
import { errorText } from './error-text.ts';

/** Returns the text of a return value or a progress value, which is empty for `undefined`. */
export function jobJson(value: unknown): string {
  return value === undefined ? '' : stringifyExactJson(value, { marksLargeNumbers: true, usesBigintToJson: true });
}

/** Never throws, because the job has succeeded even if its return value cannot be stored. */
export function encodeReturnValue(value: unknown): Pick<JobReport, 'returnValue' | 'error'> {
  const failed = 'The return value was not stored';
  try {
    const returnValue = jobJson(value);
    const size = Buffer.byteLength(returnValue);
    if (size <= maxReturnValueBytes) return { returnValue };
    return { error: `${failed}: its JSON has ${size} bytes, above the limit of ${maxReturnValueBytes}` };
  } catch (error) {
    return { error: `${failed}: ${errorText(error)}` };
  }
}

/** The leader does not validate the text, and one invalid value must not make a page of jobs unreadable. */
export function decodeReturnValue(text: string): unknown {
  try {
    return text === '' ? undefined : parseExactJson(text);
  } catch {
    return text;
  }
}

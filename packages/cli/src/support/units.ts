/** Parsers for options that accept a duration such as `7d` or a size such as `10GiB`. */
import { durationMs, expectedDuration, expectedSize, sizeBytes } from '@tidelog/base/units';
import { InvalidArgumentError } from 'commander';

const isWholeNumber = (text: string): boolean => /^[+-]?\d+$/.test(text);

function optionParser(parse: (text: string) => number, expected: string): (text: string) => string {
  return (text) => {
    if (isWholeNumber(text)) return text;
    if (Number.isSafeInteger(parse(text))) return String(parse(text));
    throw new InvalidArgumentError(`Expected a whole number, or ${expected}.`);
  };
}

/** Parses an option in milliseconds that also accepts a duration. */
export const milliseconds = optionParser(durationMs, expectedDuration);

/** Returns the parser for an option in a larger unit that also accepts a duration. The result can be a fraction. */
function durationIn(unit: string): (text: string) => string {
  return (text) => (isWholeNumber(text) ? text : String(Number(milliseconds(text)) / durationMs(`1${unit}`)));
}

export const seconds = durationIn('s');
export const minutes = durationIn('m');
export const days = durationIn('d');

/** Parses an option in bytes that also accepts a size. */
export const byteCount = optionParser(sizeBytes, expectedSize);

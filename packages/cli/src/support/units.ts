/** Parsers for options that accept a duration such as `7d` or a size such as `10GiB`. */
import { durationMs, expectedDuration, expectedSize, sizeBytes } from '@tidelog/base/units';
import { InvalidArgumentError } from 'commander';

function optionParser(parse: (text: string) => number, expected: string): (text: string) => string {
  return (text) => {
    if (/^[+-]?\d+$/.test(text)) return text;
    if (Number.isSafeInteger(parse(text))) return String(parse(text));
    throw new InvalidArgumentError(`Expected a whole number, or ${expected}.`);
  };
}

/** Parses an option in milliseconds that also accepts a duration. */
export const milliseconds = optionParser(durationMs, expectedDuration);

/** Parses an option in bytes that also accepts a size. */
export const byteCount = optionParser(sizeBytes, expectedSize);

/** The parsers of the console's form fields. Those that the CLI has too come from `@tidelog/base`. */
import { exactBytesText, exactDurationText, timeText } from '@tidelog/base/format';
import {
  parseByteRate,
  parseDuration,
  parseInteger,
  parseName,
  parseTime,
  type Bounds,
} from '@tidelog/base/typed-input';

export interface Parser<T> {
  /** Throws an error in plain words if the text is invalid. */
  readonly parse: (text: string) => T;
  /** Shows how the text was understood. */
  readonly format?: (value: T) => string;
}

export const integer = (bounds?: Bounds): Parser<number> => ({ parse: (text) => parseInteger(text, bounds) });
export const exactName: Parser<string> = { parse: parseName };
export const instant: Parser<number> = { parse: (text) => parseTime(text, Date.now()), format: timeText };
export const byteRate = {
  parse: parseByteRate,
  format: (bytes: number): string => `${exactBytesText(bytes)}/s`,
} satisfies Parser<number>;

/** The parsers for the start and the end of a range. */
export const boundParsers = { offset: integer(), time: instant };

export function duration(minMs = 0): Parser<number> {
  const parse = (text: string): number => {
    const ms = parseDuration(text);
    if (ms < minMs)
      throw new Error(`${exactDurationText(ms)} is too short. Expected at least ${exactDurationText(minMs)}`);
    return ms;
  };
  return { parse, format: exactDurationText };
}

/** Returns the error of a parser, or undefined if the text is valid or empty. */
export function errorOf<T>(parser: Parser<T>, text: string): string | undefined {
  try {
    if (text !== '') parser.parse(text);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

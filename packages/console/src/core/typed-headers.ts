import { parseName } from '@tidelog/base/typed-input';

export interface TypedHeader {
  readonly name: string;
  readonly value: string;
}

/** Parses one header per line, as `name=value` or as the console shows it, `name: value`. Names can repeat. */
export function parseHeaders(text: string): TypedHeader[] {
  const lines = text.split(/\r?\n/).filter((line) => line.trim() !== '');
  return lines.map((line) => {
    const [, name, value = ''] = /^([^=]+?)(?:=|: )(.*)$/s.exec(line) ?? [];
    if (name === undefined) throw new Error(`Expected name=value, but found "${line}"`);
    return { name: parseName(name), value };
  });
}

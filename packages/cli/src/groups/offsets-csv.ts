/**
 * The CSV format of `reset-offsets --export` and `--from-file`. As in kafka-consumer-groups, a line is
 * `topic,partition,offset` for a single group, and `group,topic,partition,offset` for several groups.
 */
import { errorMessage, escapeLine, type TopicPartition } from '@tidelog/base';
import { parse, type Info } from 'csv-parse/sync';

export interface CsvOffset extends TopicPartition {
  /** Undefined if the line does not name a group. */
  readonly group: string | undefined;
  readonly offset: number;
}

export function csvLine({ group, topic, partition, offset }: CsvOffset): string {
  const names = group === undefined ? [topic] : [group, topic];
  return [...names.map((name) => quoted(asText(name))), partition, offset].join();
}

/** A spreadsheet would run a name such as `=1+1` as a formula, even in quotes. An apostrophe marks it as text. */
function asText(name: string): string {
  return escapeLine(/^['\s]*[=+@-]/.test(name) ? `'${name}` : name);
}

function quoted(cell: string): string {
  return /[",;\t]|^\s|\s$/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;
}

/** Parses the content of a file. `path` is used in error messages, and `groupIds` to recognize exported names. */
export function parseOffsetsCsv(text: string, path: string, groupIds: readonly string[]): CsvOffset[] {
  const groups = new Map(groupIds.map((groupId) => [asText(groupId), groupId]));
  return rowsOf(text, path).map(({ record, info }) => {
    const [topic = '', partition = '', offset = ''] = record.slice(-3).map((cell) => cell.trim());
    const isValid = /^('(?=-))?[\w.-]+$/.test(topic) && /^\d+$/.test(partition) && /^\d+$/.test(offset);
    if (!isValid || record.length > 4) {
      const shown = record.join().slice(0, 200);
      throw new Error(`${path}:${info.lines}: invalid line "${shown}": expected [group,]topic,partition,offset`);
    }
    const group = record.at(-4);
    return {
      group: group && (groups.get(group) ?? group),
      topic: topic.replace(/^'/, ''),
      partition: Number(partition),
      offset: Number(offset),
    };
  });
}

interface Row {
  readonly record: readonly string[];
  readonly info: Info;
}

function rowsOf(text: string, path: string): Row[] {
  try {
    return parse(text, {
      info: true,
      trim: true,
      record_delimiter: ['\r\n', '\n', '\r'],
      relax_column_count: true,
      skip_records_with_empty_values: true,
    }) as unknown as Row[];
  } catch (cause) {
    throw new Error(`${path}: ${errorMessage(cause)}`, { cause });
  }
}

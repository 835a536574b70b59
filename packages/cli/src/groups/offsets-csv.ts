/**
 * The CSV format of `reset-offsets --export` and `--from-file`. As in kafka-consumer-groups, a line is
 * `topic,partition,offset` for a single group, and `group,topic,partition,offset` for several groups.
 */
import type { TopicPartition } from '@tidelog/core';

export interface CsvOffset extends TopicPartition {
  /** Undefined if the line does not name a group. */
  readonly group: string | undefined;
  readonly offset: number;
}

export function csvLine({ group, topic, partition, offset }: CsvOffset): string {
  const line = `${topic},${partition},${offset}`;
  if (group === undefined) return line;
  return `${/[",]/.test(group) ? `"${group.replaceAll('"', '""')}"` : group},${line}`;
}

const linePattern = /^(?:(?:"((?:[^"]|"")*)"|([^",]+)),)?("?)([\w.-]+)\3,(\d+),(\d+)$/;

/** Parses the content of a file. `path` is used in error messages. */
export function parseOffsetsCsv(text: string, path: string): CsvOffset[] {
  return text.split('\n').flatMap((untrimmed, index) => {
    const line = untrimmed.trim();
    if (line === '') return [];
    const match = linePattern.exec(line);
    if (match === null) {
      throw new Error(`${path}:${index + 1}: invalid line "${line}": expected [group,]topic,partition,offset`);
    }
    const [, quoted, plain, , topic = '', partition, offset] = match;
    return [
      { group: quoted?.replaceAll('""', '"') ?? plain, topic, partition: Number(partition), offset: Number(offset) },
    ];
  });
}

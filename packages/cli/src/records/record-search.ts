/** The filters of `tidelog consume`, and the decoding of records for them and for a terminal. */
import type { Message, ShareMessage } from '@tidelog/client';
import { counted, type Scheduler } from '@tidelog/base';
import { RecordFilter } from '@tidelog/operations';
import { Option, type Command } from 'commander';
import type { RecordDecoder, RecordSchemaFlags } from '../schemas/records.ts';
import { SchemaDetector, type Detected } from '../schemas/schema-detector.ts';

export interface SearchFlags extends RecordSchemaFlags {
  readonly withKey?: string;
  readonly contains?: string;
  readonly filter?: string;
  readonly raw?: boolean;
  readonly group?: string;
  readonly shareGroup?: string;
}

export function withSearchOptions(command: Command, verb: 'print' | 'replay'): Command {
  const raw = new Option('--raw', 'do not decode records that have a registered schema, for a terminal or a filter');
  return command
    .option('--with-key <key>', `${verb} only the records with exactly this key`)
    .option(
      '--contains <text>',
      `${verb} only the records whose key, value or headers contain this text, ignoring case`,
    )
    .option('--filter <conditions>', `${verb} only the records that meet conditions such as "value.total > 100"`)
    .addOption(raw.conflicts(['keySchema', 'valueSchema']));
}

export class RecordSearch {
  readonly #flags: SearchFlags;
  readonly #filter: RecordFilter;
  readonly #decoder: RecordDecoder;
  readonly #detector: SchemaDetector;
  readonly #printsDecoded: boolean;
  #unchecked = 0;

  /** Throws if a filter is invalid, or is combined with a group. */
  constructor(scheduler: Scheduler, decoder: RecordDecoder, flags: SearchFlags) {
    this.#decoder = decoder;
    this.#flags = flags;
    this.#filter = new RecordFilter(scheduler, { key: flags.withKey, text: flags.contains, where: flags.filter });
    if (this.#filter.isFiltering) decoder.keepOriginals();
    this.#detector = new SchemaDetector(flags);
    this.#printsDecoded = process.stdout.isTTY && flags.raw !== true;
    if (this.#filter.isFiltering && (flags.group ?? flags.shareGroup) !== undefined) {
      throw new Error(
        '--with-key, --contains and --filter cannot be used with --group or --share-group, because the group would ' +
          'skip the records that do not match. Remove the group',
      );
    }
  }

  get isFiltering(): boolean {
    return this.#filter.isFiltering;
  }

  /** False if `select` would return every message unchanged. */
  get isActive(): boolean {
    return this.#filter.isFiltering || this.#printsDecoded;
  }

  /** Returns the message to print, or undefined if it does not match. */
  async select(message: Message): Promise<Message | undefined> {
    const { key, value } = message;
    const decoded = { key: await this.#decode(message, 'key'), value: await this.#decode(message, 'value') };
    const record = {
      key,
      value,
      get headers() {
        return message.headers.stored;
      },
    };
    const verdict = await this.#filter.check(record, decoded);
    if (verdict === 'unknown') this.#unchecked++;
    if (verdict !== 'matched') return undefined;
    if (!this.#printsDecoded) return message;
    const { topic, partition, offset, timestamp, headers, deliveryCount } = message as ShareMessage;
    const shown = { topic, partition, offset, timestamp, headers, deliveryCount };
    const { keySchema, valueSchema } = this.#flags;
    return {
      ...shown,
      key: keySchema === true ? key : jsonOr(decoded.key, key),
      value: valueSchema === true ? value : jsonOr(decoded.value, value),
    };
  }

  /** Throws if a later search could find more of the same records, because this one could not load a schema. */
  requireSchemas(): void {
    const { lookupError } = this.#detector;
    if (this.#unchecked === 0 || lookupError === undefined) return;
    throw new Error(
      `the filter cannot check ${counted(this.#unchecked, 'record')}: ${lookupError}. ` +
        'Retry when the schema registry is available, or add --raw to filter the bytes',
    );
  }

  printGaps(): void {
    if (this.#unchecked === 0) return;
    const records = counted(this.#unchecked, 'record');
    console.error(
      `warning: the search may have missed matches in ${records} that it could not decode or read completely`,
    );
  }

  /** A filter always reads the console's JSON. That of `--value-schema` wraps unions and renames Protobuf fields. */
  #decode(message: Message, part: 'key' | 'value'): Promise<Detected> | undefined {
    if (this.#flags.raw === true) return undefined;
    if (this.#flags[`${part}Schema`] === true && !this.#filter.isFiltering) return undefined;
    return this.#detector.decode(this.#decoder.originalOf(message[part]));
  }
}

function jsonOr(detected: Detected, bytes: Buffer | null): Buffer | null {
  return detected !== undefined && 'json' in detected ? Buffer.from(detected.json) : bytes;
}

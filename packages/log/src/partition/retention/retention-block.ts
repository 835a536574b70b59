/** Remembers and logs the segment whose future timestamp blocks a log's retention. The health report reads it. */
import type { Logger } from '@tidelog/base';
import type { LogOffsets } from '../../core/log-offsets.ts';
import type { BlockingSegment } from '../../core/retention.ts';

interface BlockedLog {
  readonly name: string;
  readonly identity: { readonly topic: string; readonly partition: number };
  readonly offsets: Pick<LogOffsets, 'start'>;
  readonly context: { readonly logger: Logger };
}

export class RetentionBlock {
  readonly #log: BlockedLog;
  #segment: BlockingSegment | undefined;

  constructor(log: BlockedLog) {
    this.#log = log;
  }

  /** The segment that the last retention check found, unless its records have been deleted since. */
  get segment(): BlockingSegment | undefined {
    const segment = this.#segment;
    return segment !== undefined && segment.nextOffset > this.#log.offsets.start ? segment : undefined;
  }

  /** Takes the result of a retention check, and warns once for each segment. */
  update(segment: BlockingSegment | undefined): void {
    const isNew = segment?.baseOffset !== this.#segment?.baseOffset;
    this.#segment = segment;
    if (segment === undefined || !isNew) return;
    const { name, identity, context } = this.#log;
    const partition = `${identity.topic}:${identity.partition}`;
    const command = `tidelog topics delete-records ${partition} --before ${segment.nextOffset}`;
    context.logger.warn(
      { log: name, ...segment },
      `the records of ${name} do not expire, because the segment at offset ${segment.baseOffset} has the future ` +
        `timestamp ${segment.largestTimestamp}. Correct its producer. To delete that segment, run "${command}"`,
    );
  }
}

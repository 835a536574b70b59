/** The records in the log of a queue (docs/design/queues.md), and the validation of those that clients send. */
import { Chunks, type Millis } from '@tidelog/base';
import {
  array,
  batchHeaderLength,
  boolean,
  bytes,
  data,
  ErrorCode,
  int16,
  int32,
  int64,
  int8,
  jobHeaderOf,
  jobPriorities,
  jobRunFields,
  maxJobIdBytes,
  maxSizeOfRecord,
  ProtocolError,
  queueLimitFields,
  readBatchHeader,
  recordCursor,
  retentionFields,
  BatchRecord,
  scheduleFields,
  string,
  type Message,
  type RecordHeader,
  type RecordInput,
} from '@tidelog/protocol';

/** The first byte of every key that is not a job ID. */
export const internalKeyMarker = 0;

/** A job ID cannot start with a NUL byte, so it never collides with another key. */
export const keyPrefixes = {
  job: Buffer.alloc(0),
  state: Buffer.from('\0t'),
  schedule: Buffer.from('\0s'),
  addReceipt: Buffer.from('\0r'),
  alterReceipt: Buffer.from('\0a'),
  settings: Buffer.from('\0q'),
  retention: Buffer.from('\0k'),
};

/** The values have no version number. They evolve through tagged fields. */
const format = { versions: [0, 0], flexibleSince: 0 } as const;

export const JobStateValue = data('JobStateValue', {
  ...format,
  fields: {
    // The `JobOutcome` of a finished job, which is COMPLETE or DEAD.
    outcome: int8({ default: -1 }),
    // When the job is due, or when it finished.
    time: int64(),
    attempt: int32(),
    interruptions: int8(),
    // The lock of an active job. `lockMs` is 0 in other states.
    workerId: string({ default: '' }),
    token: int64({ default: 0 }),
    lockMs: int32({ default: 0 }),
    ...jobRunFields,
    // True if the lock belongs to the run of a job that this one has replaced.
    isSuccessor: boolean({ default: false, tag: 0 }),
  },
});

export const ScheduleValue = data('ScheduleValue', {
  ...format,
  fields: {
    ...scheduleFields,
    template: bytes(),
    nextAt: int64(),
    // The wall time at which `nextAt` was computed.
    computedAt: int64({ default: 0, tag: 2 }),
    // The client that declared the schedule. The jobs need its permission and count toward its produce quota.
    principal: string({ default: '', tag: 0 }),
    clientId: string({ default: '', tag: 1 }),
    remoteAddress: string({ default: '', tag: 3 }),
    listenerName: string({ default: '', tag: 4 }),
    // The latest occurrence that has added a job.
    addedAt: int64({ default: -1, tag: 5 }),
  },
});

export const ReceiptValue = data('ReceiptValue', {
  ...format,
  fields: {
    requestId: int64(),
    duplicates: array(int32()),
    count: int32({ default: 0, tag: 0 }),
    forgottenUpTo: int64({ default: -1, tag: 1 }),
    formerState: int8({ default: -1, tag: 2 }),
    rejected: array({ jobIndex: int32(), errorCode: int16() }, { tag: 3 }),
  },
});

export const SettingsValue = data('SettingsValue', {
  ...format,
  fields: { isPaused: boolean(), ...queueLimitFields, windowStart: int64(), windowCount: int32() },
});

export const RetentionValue = data('RetentionValue', { ...format, fields: retentionFields });

const isUtf8 = (text: Buffer): boolean =>
  text.every((byte) => byte < 0x80) || text.equals(Buffer.from(text.toString()));

export const decodeValue = <Value>(type: Message<Value>, value: Buffer): Value => type.decode(Chunks.of(value), 0);

export interface JobRecord {
  readonly key: Buffer;
  readonly value: Buffer | null;
  readonly timestamp: Millis;
  readonly headers: readonly RecordHeader[];
}

/** The latest time that a `Date` can hold. */
export const maxTime: Millis = 8.64e15;
/** The application's 100 headers, the job header and tracing headers. */
const maxHeaders = 110;
/** Bounds the time to validate one batch. */
const maxHeadersPerBatch = 20_000;
/** Reading a job reads its whole batch, so batches are small. */
const targetBatchBytes = 16 * 1024;

export function dueTimeOf({ at, delayMs }: { readonly at?: Millis; readonly delayMs?: Millis }, from: Millis): Millis {
  // A time in the past must not move a job ahead of others, or make the queue appear overdue.
  return Math.min(Math.ceil(Math.max(0, at || 0, from + Math.max(0, delayMs || 0))), maxTime);
}

interface BatchLimits {
  readonly maxJobs: number;
  /** The limit for each job. */
  readonly maxBytes: number;
}

/** Returns the job records of a client's batch. Throws a ProtocolError if one of them is invalid. */
export function parseJobs(batch: Chunks, limits: BatchLimits): JobRecord[] {
  return Array.from(parseEachJob(batch, limits), (job) => {
    if (job instanceof ProtocolError) throw job;
    return job;
  });
}

/** Yields each job record of a client's batch, or its error. Throws a ProtocolError if the batch itself is invalid. */
export function* parseEachJob(batch: Chunks, limits: BatchLimits): Generator<JobRecord | ProtocolError> {
  const header = readBatchHeader(batch);
  if (header?.codec !== 'none') throw invalidRecord('a job queue requires an uncompressed batch');
  if (header.recordCount > limits.maxJobs) throw invalidRecord(`a batch can have at most ${limits.maxJobs} jobs`);
  const headerLimits = `a job can have at most ${maxHeaders} headers, and a batch ${maxHeadersPerBatch}`;
  let headerCount = 0;
  for (const cursor = recordCursor(batch, header); cursor.next();) {
    if (cursor.headerCount > maxHeaders) {
      yield invalidRecord(headerLimits);
      continue;
    }
    headerCount += cursor.headerCount;
    if (headerCount > maxHeadersPerBatch) throw invalidRecord(headerLimits);
    yield parseJob(new BatchRecord(cursor), limits.maxBytes);
  }
}

function parseJob({ key, value, timestamp, headers }: BatchRecord, maxBytes: number): JobRecord | ProtocolError {
  if (key === null || !key[0] || key.length > maxJobIdBytes || !isUtf8(key))
    return invalidRecord(
      `the key of a job is its ID, which must have 1 to ${maxJobIdBytes} UTF-8 bytes and no leading NUL`,
    );
  if (value === null) return invalidRecord('the value of a job must not be null');
  const { priority } = jobHeaderOf(headers);
  if (priority < jobPriorities.highest || priority > jobPriorities.lowest)
    return invalidRecord(`the priority is ${priority}, but must be from 1 to 5`);
  const job = { key, value, timestamp, headers };
  const size = batchHeaderLength + maxSizeOfRecord(job);
  if (size <= maxBytes) return job;
  return new ProtocolError(ErrorCode.MESSAGE_TOO_LARGE, `a job has ${size} bytes, above the limit of ${maxBytes}`);
}

const invalidRecord = (detail: string): ProtocolError => new ProtocolError(ErrorCode.INVALID_RECORD, detail);

/** One decision of a queue: its time, and the records that must be appended at the log end before any others. */
export class Decision {
  #nextOffset: number;
  #batchBytes = 0;
  #maxBatchBytes = targetBatchBytes;
  #bytes = 0;
  readonly batches: RecordInput[][] = [];
  /** Jobs are due by the wall clock. */
  readonly wall: Millis;
  /** Locks expire by the monotonic clock. */
  readonly monotonic: Millis;

  constructor(nextOffset: number, wall: Millis, monotonic: Millis) {
    this.#nextOffset = nextOffset;
    this.wall = Math.floor(wall);
    this.monotonic = monotonic;
  }

  /** An upper bound on the size of the records so far. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Puts all further records into one batch, so that a failure keeps all of them or none. */
  makeAtomic(): void {
    this.#maxBatchBytes = Infinity;
  }

  /** Adds records to one batch, so that a failure keeps all of them or none. Returns the offset of the first. */
  write(...records: RecordInput[]): number {
    let size = 0;
    for (const record of records) size += maxSizeOfRecord(record);
    if (this.batches.length === 0 || this.#batchBytes + size > this.#maxBatchBytes) {
      this.batches.push([]);
      this.#batchBytes = 0;
    }
    this.batches.at(-1)?.push(...records);
    this.#batchBytes += size;
    this.#bytes += size;
    this.#nextOffset += records.length;
    return this.#nextOffset - records.length;
  }

  /** Creates a record, or a tombstone if `value` is null. */
  record(key: Buffer, value: Chunks | null): RecordInput {
    return { key, value: value?.toBuffer() ?? null, timestamp: this.wall };
  }
}

/**
 * Makes a log with missing or corrupt batches usable again, for `tidelog topics accept-loss`:
 *
 *    │ the backup, if there is one │ intact batches │ abort markers, empty batch │ intact batches │
 *
 * The backup replaces all offsets that it has. The two copies are never interleaved, because one can have a value whose
 * tombstone has expired in the other. Lost offsets may have had transaction markers, so they get an abort marker for
 * each open transaction that is not known to commit later. If the markers do not fit, they replace the next batches.
 */
import { Chunks, must, randomUuid, Scheduler, type DiskFile } from '@tidelog/base';
import {
  batchesOf,
  batchHeaderLength,
  buildEndTxnMarker,
  maxOffsetDelta,
  readBatchHeader,
  verifyCrc,
  type BatchHeader,
} from '@tidelog/protocol';
import { readMarker } from '../../core/admission.ts';
import { currentMagic, headerField } from '../../core/batch-layout.ts';
import { emptyBatches, type LostRange } from '../../core/recovery/loss.ts';
import { markerKindOf } from '../../core/recovery/markers.ts';
import { deletedDirectoryName, offsetName, strayDirectoryName, suffixes } from '../../core/segment-names.ts';
import type { Segment } from '../../segment/segment.ts';
import { LogOfflineError } from '../../shared/log-offline-error.ts';
import type { LogState } from '../log-state.ts';

const sliceBytes = 1024 * 1024;
/** The subdirectory of a log that has the files of a committed salvage. */
export const salvagedName = 'salvaged';

/** The backup of a tiered log. */
export interface LogBackup {
  /** The log needs the offsets from here on on its disk. */
  readonly neededFrom: number;
  readonly endOffset: number;
  readonly lastEpoch: number;
  readonly lostObjects: readonly LostRange[];
  /** Yields the batches that end after the offset. Rejects with BucketError. */
  read(from: number): AsyncIterable<Chunks>;
}

interface Batch {
  readonly header: BatchHeader;
  readonly bytes: Chunks;
}

/** A batch of the salvaged log, and the base offset of its segment. */
type Output = readonly [baseOffset: number, bytes: Chunks];

/** Each pass generates the whole salvaged log. `plan` only notes which segments change, and `commit` writes those. */
export class LogSalvage {
  /** The offsets that the log keeps and loses, in ascending order. */
  readonly intact: LostRange[] = [];
  readonly losses: LostRange[] = [];
  readonly abortedTransactions: { producerId: number; firstOffset: number }[] = [];
  /** The local log start offset after the salvage. */
  readonly start: number;
  readonly #state: LogState;
  readonly #backup: LogBackup | undefined;
  readonly #holes: readonly LostRange[];
  /** A log that has failed to load has no indexes, and knows only a lower bound of its end. */
  readonly #isLoaded: boolean;
  readonly #end: number;
  readonly #sizes: ReadonlyMap<Segment, number>;
  /** The base offsets of the segments that stay as they are. */
  readonly #unchanged = new Set<number>();
  /** The first offsets of the transactions that commit after a loss. */
  readonly #committed = new Set<number>();
  /** The first batch since each producer's last surviving marker. */
  readonly #begun = new Map<number, BatchHeader>();
  /** The first batch of each transaction that a loss would abort, by producer ID. */
  readonly #open = new Map<number, BatchHeader>();
  #next = 0;
  #epoch = 0;
  /** True while the offsets from `#next` on are lost rather than compacted. */
  #isInLoss = false;

  constructor(state: LogState, backup?: LogBackup) {
    const { config, losses, offsets, options, segments, status, tier } = state;
    this.#state = state;
    this.#backup = backup;
    this.#holes = losses.list().filter(({ kind }) => kind === 'hole' || (kind === 'removed' && backup));
    this.#isLoaded = status.offline === undefined;
    this.#end = Math.max(offsets.end, this.#isLoaded ? 0 : segments.active.baseOffset);
    const written = segments.all.filter(({ baseOffset }) => baseOffset <= this.#end);
    this.#sizes = new Map(written.map((one) => [one, this.#isLoaded ? one.writtenBytes : one.sizeInBytes]));
    this.start = Math.min(offsets.localStart, ...this.#holes.map(({ from }) => from));
    if (backup === undefined) return;
    // Uploads and retention continue while the backup is inspected.
    const from = Math.max(backup.neededFrom, tier.remote?.[config.keepsWholeLog ? 'startOffset' : 'endOffset'] ?? 0);
    // A log that started later would no longer continue its backup.
    const hasBackup = Math.min(from, tier.remote?.startOffset ?? from) < backup.endOffset;
    this.start = hasBackup && !options.isPrunedLocally ? from : Math.max(from, this.start);
  }

  /** Reads the whole log, which may be offline, and changes nothing. Rejects with DiskError or LogOfflineError. */
  async plan(): Promise<this> {
    if (this.#state.status.isOnline) await this.#state.files.settled();
    await this.#scan();
    // The first pass has aborted these transactions before it reached their markers.
    if (this.#committed.size > 0) await this.#scan();
    return this;
  }

  /** Runs a pass only for its findings, and discards its batches. */
  async #scan(): Promise<void> {
    const pass = this.#pass();
    let step = await pass.next();
    while (step.done !== true) step = await pass.next();
  }

  /** Writes the new segments of the closed log, for `completeSalvage`. It can be repeated after a failure or crash. */
  async commit({ unless }: { readonly unless: () => boolean }): Promise<void> {
    const { path, directory, identity, context } = this.#state;
    const { disk, random } = context.world;
    const staging = `${directory.path}/${deletedDirectoryName(identity, randomUuid(random))}`;
    const unchanged = new Set((await this.plan()).#unchanged);
    const sizes = new Map<number, number>();
    const append = async (baseOffset: number, bytes: Chunks, suffix: string = suffixes.log): Promise<void> => {
      const position = sizes.get(baseOffset) ?? 0;
      const file = await disk.openAsync(`${staging}/${offsetName(baseOffset)}${suffix}`, 'write');
      await using _file = { [Symbol.asyncDispose]: () => file.closeAsync() };
      await file.writeAsync([bytes.toBuffer()], position);
      await file.sync();
      sizes.set(baseOffset, position + bytes.byteLength);
    };
    for (const segment of this.#redundantSegments()) if (!unless()) await disk.removeAsync(segment.path);
    await disk.makeDirectoryAsync(staging);
    try {
      for await (const [base, bytes] of joined(this.#pass())) if (!unchanged.has(base)) await append(base, bytes);
      for (const { baseOffset: base } of this.#sizes.keys())
        if (!unchanged.has(base) && !sizes.has(base)) await append(base, Chunks.empty, suffixes.deleted);
      await disk.syncDirectory(staging);
      if (!unless()) await disk.renameAsync(staging, `${path}/${salvagedName}`);
    } finally {
      await disk.removeDirectoryAsync(staging);
    }
  }

  /**
   * Returns the segments that an intact backup replaces in a compacted log that lacks only its oldest ones. Two copies
   * could fill the disk that the operator has just freed. Deleting them in order only widens the existing hole.
   */
  #redundantSegments(): readonly Segment[] {
    const { config, segments } = this.#state;
    const lacksOnlyOldest = Math.max(...this.#holes.map(({ to }) => to)) === segments.first.baseOffset;
    if (!config.keepsWholeLog || !lacksOnlyOldest || this.#backup?.lostObjects.length !== 0) return [];
    return segments.all.slice(0, Math.max(0, segments.floorIndex(this.#backup.endOffset)));
  }

  async *#pass(): AsyncGenerator<Output> {
    for (const list of [this.intact, this.losses, this.abortedTransactions]) list.length = 0;
    for (const map of [this.#begun, this.#open, this.#unchanged]) map.clear();
    this.#next = this.start;
    this.#epoch = 0;
    this.#isInLoss = false;
    const backup = this.#backup;
    if (backup && this.start < backup.endOffset && backup.lostObjects.every(({ to }) => to <= this.start))
      yield* this.#readBackup(backup);
    const segments = [...this.#sizes];
    for (const [index, [segment, size]] of segments.entries()) {
      const endOffset = segments[index + 1]?.[0].baseOffset ?? (this.#isLoaded ? this.#end : Infinity);
      if (size === 0 || endOffset <= this.#next) continue;
      if (this.#next < segment.baseOffset) yield* this.#fillTo(segment.baseOffset);
      yield* this.#readSegment(segment, size, endOffset);
    }
    if (this.#isInLoss || this.#next < this.#end)
      yield* this.#fillTo(Math.max(this.#end, this.#next + this.#open.size));
    // The log ends with an empty segment, so it has one even if all its records are uploaded.
    if (segments.some(([one, size]) => size === 0 && one.baseOffset === this.#next)) this.#unchanged.add(this.#next);
    yield [this.#next, Chunks.empty];
  }

  async *#readBackup(backup: LogBackup): AsyncGenerator<Output> {
    const scheduler = Scheduler.of(this.#state.context.world);
    let base = 0;
    let size = Infinity;
    for await (const batches of backup.read(this.start)) {
      for (const batch of batchesOf(batches)) {
        const { baseOffset, lastOffset, sizeInBytes } = batch.header;
        if (size >= this.#state.config.segmentBytes || lastOffset - base > maxOffsetDelta) {
          base = Math.min(this.#next, baseOffset);
          size = 0;
        }
        size += sizeInBytes;
        this.#trackOutcome(batch);
        yield [base, this.#keep(batch)];
        if (scheduler.mustYield) await scheduler.yield();
      }
    }
    this.#epoch = Math.max(this.#epoch, backup.lastEpoch);
    yield* this.#padTo(backup.endOffset, this.#next);
  }

  async *#readSegment(segment: Segment, size: number, endOffset: number): AsyncGenerator<Output> {
    const { context, segments } = this.#state;
    const { baseOffset, path } = segment;
    const file = await context.world.disk.openAsync(path, 'read');
    let base = this.#next;
    let end = 0;
    let isUnchanged = this.#next === baseOffset;
    try {
      if (!segments.contains(segment)) throw new LogOfflineError(`${path} was compacted or deleted; retry`, { path });
      for await (const batch of intactBatches(file, { size, baseOffset, endOffset }, Scheduler.of(context.world))) {
        const { header, position } = batch;
        // The cleaner can merge the segments on both sides of a hole.
        const followsLoss = position > end || this.#holes.some(({ to }) => this.#next < to && to <= header.baseOffset);
        isUnchanged &&= !followsLoss && !this.#isInLoss;
        end = position + header.sizeInBytes;
        if (header.nextOffset <= this.#next) continue;
        const isDiverged = header.baseOffset < this.#next || header.partitionLeaderEpoch < this.#epoch;
        if (isDiverged && this.#next > this.start && this.#next === this.#backup?.endOffset)
          throw new LogOfflineError(`${path} has diverged from its backup. Move its directory away`, { path });
        // The log start offset can be inside a batch.
        base = Math.min(base, header.baseOffset);
        if (this.#isInLoss || (followsLoss && this.#next < header.baseOffset))
          yield* this.#fillTo(header.baseOffset, base);
        this.#trackOutcome(batch);
        if (!this.#isInLoss) yield [base, this.#keep(batch)];
      }
    } finally {
      await file.closeAsync();
    }
    // Bytes after a segment's last offset are not part of the log.
    this.#isInLoss ||= end < size && this.#next < endOffset;
    if (isUnchanged && end === size) this.#unchanged.add(baseOffset);
  }

  /** Notes a commit marker that follows a loss, unless the loss can hide an earlier abort marker of its producer. */
  #trackOutcome({ header, bytes }: Batch): void {
    const { producerId, producerEpoch, baseOffset: to } = header;
    const first = this.#begun.get(producerId);
    if (header.isControl) this.#begun.delete(producerId);
    else if (header.isTransactional && first?.producerEpoch !== producerEpoch) this.#begun.set(producerId, header);
    const from = first?.baseOffset ?? Infinity;
    if (from >= (this.losses.at(-1)?.to ?? 0) || readMarker(bytes, 0, header)?.type !== 'commit') return;
    if (this.#state.abortedIn({ from, to }).some((one) => one.producerId === producerId)) return;
    const hasAllIndexes = this.#isLoaded && !this.#holes.some((hole) => from < hole.to && hole.from < to);
    // Since KIP-890, each marker raises the producer epoch by one.
    if (hasAllIndexes || first?.producerEpoch === producerEpoch - 1) this.#committed.add(from);
  }

  #keep({ header, bytes }: Batch): Chunks {
    const first = this.#begun.get(header.producerId);
    if (first === undefined || this.#committed.has(first.baseOffset)) this.#open.delete(header.producerId);
    else if (!this.#open.has(header.producerId)) this.#open.set(header.producerId, header);
    extend(this.intact, this.#next, header.nextOffset);
    this.#next = header.nextOffset;
    this.#epoch = header.partitionLeaderEpoch;
    return bytes;
  }

  /** Yields the batches that stand for the lost offsets before `end`, by default in a segment of their own. */
  *#fillTo(end: number, base = this.#next): Generator<Output> {
    // With a lower leader epoch, the log would appear to have diverged from its backup.
    if (this.#backup && end >= this.#backup.endOffset) this.#epoch = Math.max(this.#epoch, this.#backup.lastEpoch);
    extend(this.losses, this.#next, end);
    for (const { producerId, producerEpoch, baseOffset, maxTimestamp } of this.#open.values().take(end - this.#next)) {
      const marker = { producerId, producerEpoch, coordinatorEpoch: 0, committed: false, timestamp: maxTimestamp };
      const position = { baseOffset: this.#next, partitionLeaderEpoch: this.#epoch };
      this.#next++;
      yield [base, Chunks.of(buildEndTxnMarker({ ...marker, ...position }))];
      this.abortedTransactions.push({ producerId, firstOffset: baseOffset });
      this.#open.delete(producerId);
    }
    this.#isInLoss = this.#open.size > 0;
    yield* this.#padTo(end, base);
  }

  *#padTo(to: number, base: number): Generator<Output> {
    for (const bytes of emptyBatches({ from: this.#next, to }, this.#epoch)) yield [base, bytes];
    this.#next = to;
  }
}

/**
 * Moves the segments of a committed salvage into the log, and the originals to a stray directory. An empty `.deleted`
 * file stands for a segment without a replacement. Startup repeats it after a crash. Rejects with DiskError.
 */
export async function completeSalvage(state: LogState): Promise<void> {
  const { path, directory, identity, context } = state;
  const { disk, random } = context.world;
  const staging = `${path}/${salvagedName}`;
  const stray = `${directory.path}/${strayDirectoryName(identity, randomUuid(random))}`;
  const present = await disk.listAsync(path);
  const staged = await disk.listAsync(staging);
  const move = async (names: readonly string[], from: string, to: string): Promise<void> => {
    if (names.length === 0) return;
    await disk.makeDirectoryAsync(to);
    for (const parent of [directory.path, path]) await disk.syncDirectory(parent);
    for (const name of names) await disk.renameAsync(`${from}/${name}`, `${to}/${name}`);
    for (const parent of [to, from]) await disk.syncDirectory(parent);
  };
  for (const name of present) if (describesSegments(name)) await disk.removeAsync(`${path}/${name}`);
  const originals = present.filter(
    (name) => staged.includes(name) || staged.includes(name.replace(suffixes.log, suffixes.deleted)),
  );
  const replacements = staged.filter((name) => name.endsWith(suffixes.log));
  await move(originals, path, stray);
  await move(replacements, staging, path);
  await disk.removeDirectoryAsync(staging);
  await disk.syncDirectory(path);
}

/** Returns true for the files that the loader rebuilds from the segments. */
function describesSegments(name: string): boolean {
  const marker = markerKindOf(name);
  return marker === 'localStart' || marker === 'lostSegments' || /(index|\.summary|\.snapshot)$/.test(name);
}

/** Joins the batches of each segment into writes of about `sliceBytes`. */
async function* joined(outputs: AsyncIterable<Output>): AsyncGenerator<Output> {
  const pending: Chunks[] = [];
  let current = 0;
  let size = 0;
  for await (const [baseOffset, bytes] of outputs) {
    if (size > 0 && (baseOffset !== current || size >= sliceBytes)) yield [current, Chunks.join(pending.splice(0))];
    current = baseOffset;
    size = (pending.length > 0 ? size : 0) + bytes.byteLength;
    pending.push(bytes);
  }
  yield [current, Chunks.join(pending)];
}

/** Appends a range, or joins it to the last one. */
function extend(ranges: LostRange[], from: number, to: number): void {
  if (from >= to) return;
  const last = ranges.at(-1);
  if (last?.to === from) ranges[ranges.length - 1] = { from: last.from, to };
  else ranges.push({ from, to });
}

type Predecessor = Pick<BatchHeader, 'nextOffset' | 'partitionLeaderEpoch'>;

function canFollow(previous: Predecessor, header: BatchHeader | undefined): boolean {
  if (header?.magic !== currentMagic || header.sizeInBytes < batchHeaderLength || header.lastOffsetDelta < 0)
    return false;
  return header.baseOffset >= previous.nextOffset && header.partitionLeaderEpoch >= previous.partitionLeaderEpoch;
}

/** Yields the valid batches of a segment. A batch length can be corrupt, so it searches for the next one. */
export async function* intactBatches(
  file: DiskFile,
  { size, baseOffset, endOffset }: Readonly<Record<'size' | 'baseOffset' | 'endOffset', number>>,
  scheduler: Scheduler,
  from = 0,
): AsyncGenerator<Batch & { readonly position: number }, undefined> {
  let previous: Predecessor = { nextOffset: baseOffset, partitionLeaderEpoch: -1 };
  let slice: Buffer = Buffer.alloc(0);
  let sliceStart = 0;
  const read = async (position: number, length: number): Promise<Buffer> => {
    if (Math.min(size, position + length) > sliceStart + slice.length) {
      slice = await file.readAsync(position, Math.min(size - position, Math.max(length, sliceBytes)));
      sliceStart = position;
    }
    return slice.subarray(position - sliceStart);
  };
  const isIntact = async (header: BatchHeader, position: number): Promise<boolean> => {
    const maxOffset = position === 0 ? endOffset - 1 : Math.min(endOffset - 1, baseOffset + maxOffsetDelta);
    if (!canFollow(previous, header) || header.lastOffset > maxOffset) return false;
    if (position + header.sizeInBytes > size) return false;
    const bytes = Chunks.of(await read(position, header.sizeInBytes + batchHeaderLength));
    // The CRC covers neither the base offset nor the leader epoch. The next batch shows if one of them is too high.
    const next = readBatchHeader(bytes, header.sizeInBytes);
    const hasJumped =
      header.baseOffset > previous.nextOffset || header.partitionLeaderEpoch > previous.partitionLeaderEpoch;
    if (hasJumped && canFollow(previous, next) && !canFollow(header, next)) return false;
    return verifyCrc(bytes, 0, header);
  };
  for (let position = from; position < size;) {
    const bytes = await read(position, batchHeaderLength);
    if (bytes.length < batchHeaderLength) return;
    const header = must(readBatchHeader(Chunks.of(bytes)));
    if (await isIntact(header, position)) {
      yield { header, position, bytes: Chunks.of(slice.subarray(position - sliceStart)).slice(0, header.sizeInBytes) };
      previous = header;
      position += header.sizeInBytes;
    } else {
      const magic = bytes.indexOf(currentMagic, headerField.magic + 1);
      position += (magic < 0 ? bytes.length : magic) - headerField.magic;
    }
    if (scheduler.mustYield) await scheduler.yield();
  }
}

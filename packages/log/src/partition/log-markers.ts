/**
 * Owns a log's marker files; see the table in markers.ts. A value changes in memory at once, and its file follows
 * in the log's FileQueue. Directory changes persist in order, so a marker is durable before any later change is.
 */
import { DiskError, type LogOptions } from '@tidelog/base';
import type { LogConfig } from '../core/log-config.ts';
import type { LogOffsets } from '../core/log-offsets.ts';
import type { LogSegments } from '../core/log-segments.ts';
import { markerKindOf, markerNames, noMarkers, type MarkerKind, type Markers } from '../core/recovery/markers.ts';
import type { FileStep } from '../segment/file-queue.ts';
import type { Segment } from '../segment/segment.ts';
import { removeAsync, renameIfExists, type LogFiles } from './segment-files.ts';

/** The parts of the log's state that LogMarkers needs. */
interface MarkersHost extends LogFiles {
  readonly offsets: LogOffsets;
  readonly segments: LogSegments<Segment>;
  readonly config: LogConfig;
  readonly options: LogOptions;
}

export class LogMarkers {
  readonly #log: MarkersHost;
  #values = noMarkers;
  /** The names of the marker files on disk. */
  #stored: readonly string[] = [];

  constructor(log: MarkersHost) {
    this.#log = log;
  }

  get values(): Markers {
    return this.#values;
  }

  /** Takes the files and values from the load plan. It writes nothing, because that could block a full disk's reads. */
  load(stored: readonly string[], values: Markers): void {
    this.#stored = stored;
    this.#values = values;
  }

  /** Changes a marker. On a full disk, the log's later file operations wait for it. */
  set<Kind extends MarkerKind>(kind: Kind, value: Markers[Kind]): void {
    const step = this.#change(kind, value);
    if (step !== undefined) this.#log.files.commit(step);
  }

  /** Changes a marker, and resolves when it is durable. Rejects with DiskError. */
  async save<Kind extends MarkerKind>(kind: Kind, value: Markers[Kind]): Promise<void> {
    const { files, context } = this.#log;
    const step = this.#change(kind, value);
    await (step === undefined ? files.settled() : files.run(step));
    await context.world.disk.syncDirectory(this.#log.path);
  }

  /** Creates the start marker or lowers it to the start of the log. Raising it here would hide a lost segment. */
  markStart(): void {
    const { config, offsets, segments } = this.#log;
    const { localStart } = this.#values;
    const start = Math.max(offsets.localStart, segments.first.baseOffset);
    // The loss of a sole segment at offset 0 is evident.
    const isNeeded = config.remoteStorageEnable || segments.active.baseOffset > 0;
    if (localStart !== undefined && localStart <= start) this.moveStart(localStart);
    else this.moveStart(isNeeded ? start : undefined);
  }

  /**
   * Must precede the deletion of the first segment. `offset` is the highest start that the deletion can leave, even if
   * a crash interrupts it. The deletion frees space, so it does not wait for a full disk. The marker is then removed,
   * until the next `markStart`.
   *
   * With `mustExist`, the deletion does wait. Its indexes are removed to make room, because startup can rebuild them.
   */
  moveStart(offset: number | undefined, mustExist?: { readonly deleted: readonly Segment[] }): void {
    // Raft compares the start of its log with its snapshots.
    if (this.#log.options.isRaftLog) return;
    const move = this.#change('localStart', offset);
    if (move === undefined) return;
    const removeMarker = this.#write('localStart', []);
    const indexes = mustExist?.deleted.flatMap((segment) => segment.paths().filter((path) => path !== segment.path));
    this.#log.files.commit(async () => {
      try {
        await move();
      } catch (error) {
        if (!(error instanceof DiskError) || !error.isResourceExhausted) throw error;
        if (indexes === undefined) return removeMarker();
        if (error.code === 'ENOSPC') for (const path of indexes.splice(0)) await removeAsync(this.#log, path);
        await move();
      }
    });
  }

  /** Sets a value, and returns the step that stores it. Returns undefined if it was already set and stored. */
  #change<Kind extends MarkerKind>(kind: Kind, value: Markers[Kind]): FileStep | undefined {
    const former = markerNames(this.#values, kind);
    this.#values = { ...this.#values, [kind]: value };
    const names = markerNames(this.#values, kind);
    const isSame = (others: readonly string[]): boolean => others.join() === names.join();
    return isSame(former) && isSame(this.#storedOf(kind)) ? undefined : this.#write(kind, names);
  }

  /** Returns the step that makes `names` the only files of one kind. It renames a former file if it can. */
  #write(kind: MarkerKind, names: readonly string[]): FileStep {
    const { files, path } = this.#log;
    return async () => {
      const obsolete = this.#storedOf(kind).filter((name) => !names.includes(name));
      for (const name of names.filter((one) => !this.#stored.includes(one))) {
        const former = obsolete.pop();
        const to = `${path}/${name}`;
        const isRenamed = former !== undefined && (await renameIfExists(this.#log, `${path}/${former}`, to));
        if (!isRenamed) await files.creationOf(to)();
        this.#stored = [...this.#stored.filter((one) => one !== former), name];
      }
      for (const name of obsolete) await removeAsync(this.#log, `${path}/${name}`);
      this.#stored = this.#stored.filter((name) => !obsolete.includes(name));
    };
  }

  #storedOf(kind: MarkerKind): string[] {
    return this.#stored.filter((name) => markerKindOf(name) === kind);
  }
}

/** An empty file in a log's directory whose name holds a number. See `markerKinds`. */
import { markerName, parseMarker, type MarkerKind } from '../core/segment-names.ts';
import { renameIfExists, type LogFiles } from './segment-files.ts';

export class MarkerFile {
  readonly #log: LogFiles;
  readonly #kind: MarkerKind;
  #value: number | undefined;

  constructor(log: LogFiles, kind: MarkerKind) {
    this.#log = log;
    this.#kind = kind;
  }

  /** Undefined if there is no file. */
  get value(): number | undefined {
    return this.#value;
  }

  /** Reads the value from the names in the log's directory at startup. */
  load(names: readonly string[]): void {
    [this.#value] = names.flatMap((name) => parseMarker(this.#kind, name) ?? []);
  }

  /** Like `write`, but takes its turn in the log's FileQueue and syncs the directory. Rejects with DiskError. */
  async save(value: number | undefined): Promise<void> {
    const { files, context, path } = this.#log;
    await files.run(() => this.write(value));
    await context.world.disk.syncDirectory(path);
  }

  /** Creates, renames or removes the file. Call it in a step of the log's FileQueue. Rejects with DiskError. */
  async write(value: number | undefined): Promise<void> {
    if (value === this.#value) return;
    const { files, context } = this.#log;
    const { disk } = context.world;
    const former = this.#pathOf(this.#value);
    const path = this.#pathOf(value);
    if (path !== undefined) {
      const isRenamed = former !== undefined && (await renameIfExists(this.#log, former, path));
      if (!isRenamed) await files.creationOf(path)();
    } else if (former !== undefined && (await disk.statAsync(former)) !== undefined) await disk.removeAsync(former);
    this.#value = value;
  }

  #pathOf(value: number | undefined): string | undefined {
    return value === undefined ? undefined : `${this.#log.path}/${markerName(this.#kind, value)}`;
  }
}

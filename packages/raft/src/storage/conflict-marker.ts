/**
 * The `log-conflict` file, which keeps a controller from starting after it found a conflict with the leader's log. By
 * then the controller has adopted the leader's epoch. If it restarted, it and other conflicting voters could elect one
 * of themselves and depose the leader.
 */
import type { Disk } from '@tidelog/base';

/** Thrown if this node's committed metadata conflicts with the leader's log. The message explains the options. */
export class LogConflictError extends Error {
  override readonly name = 'LogConflictError';

  constructor(metadataDir: string, detail: string) {
    super(
      `the metadata log ${metadataDir} conflicts with the log of the quorum leader: ${detail}. No records were ` +
        'changed. If the running cluster is correct, move that directory out of the log directory and restart this ' +
        'node. If this node has the correct metadata, stop all nodes and run "tidelog cluster quorum recover" ' +
        'on it. See docs/operate/disaster-recovery.md',
    );
  }
}

export class ConflictMarker {
  readonly #disk: Disk;
  readonly #metadataDir: string;
  readonly #path: string;

  constructor(disk: Disk, metadataDir: string) {
    this.#disk = disk;
    this.#metadataDir = metadataDir;
    this.#path = `${metadataDir}/log-conflict`;
  }

  /** @throws {LogConflictError} If an earlier process recorded a conflict. */
  check(): void {
    if (this.#disk.stat(this.#path) === undefined) return;
    throw new LogConflictError(this.#metadataDir, this.#disk.readFile(this.#path).toString().trim());
  }

  write(detail: string): Promise<void> {
    return this.#disk.replaceFileAsync(this.#path, Buffer.from(`${detail}\n`));
  }

  remove(): void {
    if (this.#disk.stat(this.#path) !== undefined) this.#disk.remove(this.#path);
  }
}

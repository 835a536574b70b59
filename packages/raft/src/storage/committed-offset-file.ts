/**
 * The `committed-offset` file, which remembers the high watermark across restarts so that a node can recognize a leader
 * that lacks committed records.
 *
 * The file is overwritten in place in the background and is never synced. Any earlier value is a valid lower bound, so
 * a stale, missing or torn file only weakens the check.
 */
import { crc32c, DiskError, type Disk } from '@tidelog/base';
import { withFile } from './with-file.ts';

const offsetDigits = 20;
const crcDigits = 8;

export class CommittedOffsetFile {
  readonly #disk: Disk;
  readonly #path: string;
  #unwritten: number | undefined;
  #writing: Promise<void> | undefined;

  constructor(disk: Disk, metadataDir: string) {
    this.#disk = disk;
    this.#path = `${metadataDir}/committed-offset`;
  }

  /** Returns the stored offset, or 0 if the file is missing or corrupt. */
  read(): number {
    if (this.#disk.stat(this.#path) === undefined) return 0;
    const content = this.#disk.readFile(this.#path);
    const offset = Number(content.toString('latin1', 0, offsetDigits));
    return Number.isSafeInteger(offset) && content.equals(encode(offset)) ? offset : 0;
  }

  /** Starts a write. If one is in progress, only the latest offset is written after it. */
  write(offset: number): void {
    this.#unwritten = offset;
    this.#writing ??= this.#writeLatest();
  }

  /** Resolves when no write is in progress. */
  async settled(): Promise<void> {
    await this.#writing;
  }

  async #writeLatest(): Promise<void> {
    while (this.#unwritten !== undefined) {
      const content = encode(this.#unwritten);
      this.#unwritten = undefined;
      try {
        await withFile(this.#disk.openAsync(this.#path, 'write'), (file) => file.writeAsync([content], 0));
      } catch (error) {
        // The log is on the same disk and reports its failures. The next commit retries this write.
        if (!(error instanceof DiskError)) throw error;
      }
    }
    this.#writing = undefined;
  }
}

function encode(offset: number): Buffer {
  const digits = String(offset).padStart(offsetDigits, '0');
  const crc = crc32c(Buffer.from(digits)).toString(16).padStart(crcDigits, '0');
  return Buffer.from(`${digits} ${crc}\n`);
}

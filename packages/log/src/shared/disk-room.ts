/**
 * How much room there is on the disk of a log directory. Whoever asks for the directory's status has it looked at (each
 * heartbeat does), and so has who writes as much as there was room for: no burst of writes fills it between two looks.
 * It rejects nothing: that is for the owners of the logs.
 */
import { DiskError, type Logger, type World } from '@tidelog/core';
import { bytesToKeep, bytesUntilLess, nextRoom, type Room } from '../core/free-space.ts';

export interface DiskSpace {
  readonly total: number;
  readonly usable: number;
}

export interface DiskRoomOptions {
  readonly world: Pick<World, 'disk'>;
  readonly logger: Logger;
  readonly path: string;
  /** log.min.free.space, which may change while the broker runs. */
  readonly amountsToKeep: () => readonly string[];
}

export class DiskRoom {
  readonly #options: DiskRoomOptions;
  #room: Room = 'ample';
  #writable = 0;

  constructor(options: DiskRoomOptions) {
    this.#options = options;
  }

  get now(): Room {
    return this.#room;
  }

  /** Throws DiskError. */
  look(): DiskSpace {
    const { world, path, amountsToKeep } = this.#options;
    const space = world.disk.freeBytes(path);
    const facts = { free: space.usable, keep: bytesToKeep(amountsToKeep(), space.total) };
    const before = this.#room;
    this.#room = nextRoom(before, facts);
    this.#writable = bytesUntilLess(this.#room, facts);
    this.#tell(before, facts);
    return space;
  }

  onWritten(bytes: number): void {
    this.#writable -= bytes;
    if (this.#writable >= 0) return;
    try {
      this.look();
    } catch (error) {
      // A disk that does not answer fails where its files are written, which is what counts.
      if (!(error instanceof DiskError)) throw error;
    }
  }

  #tell(before: Room, { free, keep }: { readonly free: number; readonly keep: number }): void {
    const isAmple = this.#room === 'ample';
    if (isAmple === (before === 'ample')) return;
    const { logger, path: directory } = this.#options;
    const fields = { directory, freeBytes: free, keptBytes: Math.round(keep) };
    if (isAmple) logger.info(fields, 'there is room on the disk again: producers are served');
    else
      logger.warn(fields, 'the disk is nearly full (log.min.free.space): producers are rejected until there is room');
  }
}

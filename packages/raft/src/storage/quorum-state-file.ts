/**
 * Reads and writes the `quorum-state` file, which holds the epoch, leader and vote in Kafka's JSON format. The file is
 * replaced atomically and synced before the node sends any message that depends on it.
 *
 * Version 0 (kraft.version 0) lists the voters. Version 1 has the directory ID of the voted candidate instead. An
 * authoritative voter (see fresh-voter.ts) lists only itself, as the sole voter of a quorum does. A fresh voter adds
 * the field `fresh`, which Kafka does not have.
 */
import { DiskError, isUuid, zeroUuid, unknownFormat, type Disk } from '@tidelog/base';
import type { QuorumState } from '../core/events.ts';
import { corruptMetadataError } from './corrupt-metadata.ts';

const fileName = 'quorum-state';

export class QuorumStateFile {
  readonly #disk: Disk;
  readonly #path: string;
  readonly #nodeId: number;
  #durableEpoch = 0;
  #lastWrite: Promise<void> = Promise.resolve();

  constructor(disk: Disk, metadataDir: string, nodeId: number) {
    this.#nodeId = nodeId;
    this.#disk = disk;
    this.#path = `${metadataDir}/${fileName}`;
  }

  /** The epoch in the file, as of the last completed read or write. */
  get durableEpoch(): number {
    return this.#durableEpoch;
  }

  /** Returns the stored state, or undefined if the file does not exist. Throws if the file is corrupt. */
  read(): QuorumState | undefined {
    let text: string;
    try {
      text = this.#disk.readFile(this.#path).toString('utf8');
    } catch (error) {
      if (error instanceof DiskError && error.code === 'ENOENT') return undefined;
      throw error;
    }
    const state = parse(text, this.#path, this.#nodeId);
    this.#durableEpoch = state.leaderEpoch;
    return state;
  }

  /** Resolves when the state is durable. Writes take effect in the order of the calls. */
  async write(
    state: QuorumState,
    { kraftVersion, voterIds }: { kraftVersion: number; voterIds: readonly number[] },
  ): Promise<void> {
    const { leaderId, leaderEpoch, voted } = state;
    const votedId = voted?.id ?? -1;
    const content =
      kraftVersion === 0
        ? {
            clusterId: '',
            leaderId,
            leaderEpoch,
            votedId,
            appliedOffset: 0,
            currentVoters: (state.isAuthoritative ? [this.#nodeId] : voterIds).map((voterId) => ({ voterId })),
            data_version: 0,
          }
        : { leaderId, leaderEpoch, votedId, votedDirectoryId: voted?.directoryId ?? zeroUuid, data_version: 1 };
    const bytes = Buffer.from(JSON.stringify({ ...content, fresh: state.isFresh }));
    this.#lastWrite = this.settled().then(() => this.#disk.replaceFileAsync(this.#path, bytes));
    await this.#lastWrite;
    this.#durableEpoch = leaderEpoch;
  }

  /** Resolves when the writes so far have succeeded or failed. */
  async settled(): Promise<void> {
    await Promise.allSettled([this.#lastWrite]);
  }
}

function parse(text: string, path: string, nodeId: number): QuorumState {
  const bad = (what: string): Error =>
    corruptMetadataError(
      path.slice(0, path.lastIndexOf('/')),
      `${path} ${what}. The node cannot tell how it has voted`,
    );
  let content: unknown;
  try {
    content = JSON.parse(text);
  } catch {
    throw bad('is not valid JSON');
  }
  if (typeof content !== 'object' || content === null) throw bad('is not a JSON object');
  const fields = new Map(Object.entries(content));
  const version = fields.get('data_version');
  if (typeof version === 'number' && version > 1) throw new Error(unknownFormat(path, version));
  if (version !== 0 && version !== 1) throw bad(`has data_version ${String(version)}; expected 0 or 1`);
  const integer = (name: string): number => {
    const value: unknown = fields.get(name) ?? -1;
    if (typeof value !== 'number' || !Number.isInteger(value) || value < -1) throw bad(`has an invalid ${name}`);
    return value;
  };
  const votedId = integer('votedId');
  const directoryId: unknown = fields.get('votedDirectoryId') ?? zeroUuid;
  if (typeof directoryId !== 'string' || !isUuid(directoryId)) throw bad('has an invalid votedDirectoryId');
  return {
    leaderId: integer('leaderId'),
    leaderEpoch: Math.max(0, integer('leaderEpoch')),
    voted: votedId < 0 ? undefined : { id: votedId, directoryId },
    isAuthoritative: JSON.stringify(fields.get('currentVoters')) === JSON.stringify([{ voterId: nodeId }]),
    ...(fields.get('fresh') === true && { isFresh: true }),
  };
}

/** Runs the rounds of the backup on the active controller, and writes their checkpoints. See docs/design/backup.md. */
import { createHash } from 'node:crypto';
import { BucketError, must, Scheduler, type Millis, type PeriodicTask } from '@tidelog/base';
import {
  initialRemotePointer,
  samePartition,
  type MetadataImage,
  type PartitionImage,
  type RemoteCheckpointRecord,
} from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import {
  decodeEntries,
  encodeCheckpoint,
  encodeEntries,
  readCheckpoint,
  type Checkpoint,
  type CheckpointEntry,
  type Setting,
} from '../format/checkpoint.ts';
import { hasBothCopies, putWithCopy, readFault } from '../format/copies.ts';
import {
  checkpointKey,
  copyKey,
  keyBefore,
  metadataKey,
  parseCheckpointKey,
  partitionId,
  type CheckpointName,
} from '../format/keys.ts';
import { encodeMetadataObject } from '../format/metadata-object.ts';
import { Stamps } from '../format/stamp.ts';
import { BackupConflictError, createBackupTask } from './backup-context.ts';
import { CheckpointDraft } from './core/checkpoint-draft.ts';
import { historySettingNames, leastDeleting } from './core/deletion-settings.ts';
import { entryAt } from './core/entries.ts';
import { isBackedUp } from './core/partitions.ts';
import {
  currentTransactions,
  decodeUnfinished,
  holdLimitMs,
  maxHoldMs,
  reportTimeoutMs,
  RoundStep,
  stepTimeoutMs,
} from './core/round.ts';
import type { ControllerContext } from './prefix-ownership.ts';
import {
  dropped,
  proceed,
  RoundBarrier,
  type Arrival,
  type RoundRequest,
  type RoundResponse,
} from './round-barrier.ts';
import { listCheckpoints, readFirstCheckpoint } from './stored-backup.ts';

/** What one active controller carries from round to round within one generation. */
interface Term {
  readonly epoch: number;
  readonly generation: number;
  /** The time of the last consistent ancestor. The reported backup checkpoint is earlier if that checkpoint is lost. */
  consistentAt: Millis;
  /** See `Checkpoint.mayBeOutdated`. */
  mayBeOutdated: boolean;
  entries: Map<string, CheckpointEntry>;
  settings: readonly Setting[];
  /** True until a checkpoint with the entries that were taken from other checkpoints is stored. */
  needsRoot: boolean;
  uploaded?: { readonly image: MetadataImage; readonly key: string };
  rounds: number;
  /** The rounds since the last committed key that have failed to publish a new checkpoint. */
  unpublished: number;
  /** The newest checkpoint, if the next one may repeat it. */
  repeatable?: Repeatable | undefined;
}

/** A stored checkpoint, and the inputs that determined its content. */
interface Repeatable {
  readonly checkpoint: Checkpoint;
  readonly image: MetadataImage;
  readonly reportsDigest: string;
}

/** A round in which the brokers have read their high watermarks. */
interface Cut extends Pick<Checkpoint, 'round' | 'time' | 'durationMs'> {
  readonly image: MetadataImage;
  readonly startImage: MetadataImage;
  /** The last broker to read its high watermarks. */
  readonly slowestBrokerId: number;
}

type Report = RoundRequest['reports'][number] & Pick<RoundRequest, 'brokerId'>;

const roundsPerCheck = 12;
const partialRoundsPerWarning = 12;
const noProgress = { sequence: 0, key: '', consistentAt: 0 };
const topicsPerWarning = 10;
/** How often a controller that may not write checks whether that has changed. */
const standbyPollMs = 1000;

export class CheckpointWriter {
  readonly #context: ControllerContext;
  readonly #barrier: RoundBarrier;
  readonly #scheduler: Scheduler;
  readonly #stamps: Stamps;
  readonly #task: PeriodicTask;
  #term: Term | undefined;
  #partialRounds = 0;
  /** The consecutive rounds that were partial only because of their hold. */
  #failedHolds = 0;

  constructor(context: ControllerContext) {
    const { world, settings, ownership } = context;
    this.#context = context;
    this.#barrier = new RoundBarrier(world.timers);
    this.#scheduler = Scheduler.of(world);
    this.#stamps = new Stamps(world.random);
    this.#task = createBackupTask(context, {
      step: () => this.#step(),
      retryMs: settings.current['remote.tail.interval.ms'],
      onBucketError: (error) => context.onBucketError('checkpoint', error),
    });
    ownership.onChange(() => this.#task.wake());
    this.#task.start(0);
  }

  async handleRound(request: RoundRequest): Promise<RoundResponse> {
    if (this.#task.isStopped || this.#context.controller.activeEpoch === undefined)
      return { errorCode: ErrorCode.NOT_CONTROLLER, entries: [] };
    if (request.step !== RoundStep.WAKE) return await this.#barrier.arrive(request);
    this.#task.wake();
    return proceed;
  }

  stop(): void {
    this.#task.stop();
    this.#barrier.dropAll();
  }

  async #step(): Promise<Millis> {
    const { world, settings, controller, ownership } = this.#context;
    const intervalMs = settings.current['remote.tail.interval.ms'];
    const startedAt = world.clock.monotonic();
    const epoch = controller.activeEpoch;
    const generation = ownership.generation;
    if (epoch === undefined || generation === undefined) {
      this.#term = undefined;
      this.#barrier.dropAll();
      return Math.min(intervalMs, standbyPollMs);
    }
    if (this.#term?.epoch !== epoch || this.#term.generation !== generation)
      this.#term = await this.#beginTerm(epoch, generation);
    if (this.#term !== undefined) await this.#runRound(this.#term);
    return startedAt + intervalMs - world.clock.monotonic();
  }

  /** Loads the newest checkpoint of this cluster. In a new generation, that is the one that the metadata names. */
  async #beginTerm(epoch: number, generation: number): Promise<Term | undefined> {
    const { bucket, controller, logger } = this.#context;
    const progress = controller.image.remoteCheckpoint ?? noProgress;
    const named = parseCheckpointKey(progress.key);
    const inherited = named?.generation;
    const listOwn = async (after?: string): Promise<CheckpointName[]> =>
      (await listCheckpoints(bucket, after))
        .filter((one) => one.generation === generation || (one.generation === inherited && one.key <= progress.key))
        .reverse();
    const own = await listOwn(keyBefore(progress.key));
    // The metadata lacks the time of a repeated checkpoint.
    const repeated = own[0]?.isConsistent && own[0].sequence === progress.sequence && { consistentAt: own[0].time };
    // The commit proves that no successor had written checkpoints when they were listed.
    if (!(await controller.commit(epoch, (latest) => [{ ...progressRecord(latest), ...repeated }]))) return undefined;
    if (own[0] !== undefined && own[0].sequence > progress.sequence) {
      throw new BackupConflictError(
        `remote.storage.url has checkpoint ${own[0].sequence}, but this cluster's metadata ends at checkpoint ` +
          `${progress.sequence}, so its disks are from an earlier time. To get the newer data, move aside the log ` +
          'directories of all nodes and run "tidelog backup restore". To keep these disks instead, run ' +
          '"tidelog cluster quorum recover --restored", start the cluster and run "tidelog backup promote"',
      );
    }
    // The listing lacks the named checkpoint if only its copy is stored.
    const names = named === undefined || (own[0]?.key ?? '') >= named.key ? own : [named, ...own];
    let base = await readFirstCheckpoint(bucket, names, this.#scheduler);
    // The predecessor's upload could otherwise arrive after the garbage collector has deleted the checkpoint's objects.
    if (base?.generation === generation && !own.map(({ key }) => key).includes(base.key))
      await bucket.put(base.key, await encodeCheckpoint(base, this.#scheduler));
    if (base === undefined && named !== undefined) {
      const earlier = (await listOwn()).filter(({ key }) => key < named.key);
      base = await readFirstCheckpoint(bucket, earlier, this.#scheduler);
    }
    // If `base` stands in for a lost origin, its entries can have fewer records than the restore has promised.
    const { remoteTopics } = controller.image;
    const entries = new Map(
      base?.partitions.entries().filter(([, { topicId }]) => (remoteTopics.get(topicId)?.originKey ?? '') <= base.key),
    );
    const { key = '', consistentAt = 0, settings = [] } = base ?? {};
    const mayBeOutdated = base?.mayBeOutdated === true || key < progress.key;
    if (mayBeOutdated) {
      logger.warn(
        { key: progress.key },
        'remote.storage.url lacks a committed checkpoint. A leader that has lost its log stays offline ' +
          'until the URL is corrected (docs/operate/backup.md#the-url-is-wrong)',
      );
    }
    const initial = { needsRoot: true, rounds: 0, unpublished: 0 };
    return { epoch, generation, consistentAt, mayBeOutdated, entries, settings, ...initial };
  }

  async #runRound(term: Term): Promise<void> {
    const { world, controller, settings } = this.#context;
    const intervalMs = settings.current['remote.tail.interval.ms'];
    await this.#adoptOrigins(term, controller.image);
    const brokerIds = [...controller.image.cluster.brokers.values()].flatMap(({ id, fenced }) => (fenced ? [] : id));
    let arrivals = await this.#barrier.gather(RoundStep.JOIN, brokerIds, stepTimeoutMs);
    const gather = (step: number, timeoutMs: Millis): Promise<Arrival[]> => {
      for (const { respond } of arrivals) respond(proceed);
      return this.#barrier.gather(
        step,
        arrivals.map(({ request }) => request.brokerId),
        timeoutMs,
      );
    };
    const time = Math.floor(world.clock.wall());
    const startedAt = world.clock.monotonic();
    const startImage = controller.image;
    const round = startImage.offset;
    using _round = this.#barrier.open(round);
    try {
      await this.#sendEntries(term, arrivals);
      for (const step of [RoundStep.HOLD, RoundStep.OFFSETS, RoundStep.RECORDS])
        arrivals = await gather(step, stepTimeoutMs);
      const cut = {
        round,
        time,
        durationMs: Math.ceil(world.clock.monotonic() - startedAt) + 1,
        image: controller.image,
        startImage,
        slowestBrokerId: this.#barrier.lastBrokerId,
      };
      arrivals = await gather(RoundStep.REPORT, reportTimeoutMs(intervalMs));
      const reports = arrivals.flatMap(({ request }) =>
        request.reports.map((report) => ({ ...report, brokerId: request.brokerId })),
      );
      const response = await this.#write(term, cut, reports);
      for (const { respond } of arrivals) respond(response);
    } finally {
      for (const { respond } of arrivals) respond(dropped);
    }
  }

  /**
   * Gives the partitions of each restored topic the entries of their origin. Returns the IDs of the topics that lacked
   * those entries until now, or still do.
   */
  async #adoptOrigins(term: Term, { remoteTopics }: MetadataImage): Promise<Set<string>> {
    const { bucket, onBucketError } = this.#context;
    const pending = [...remoteTopics.values()].filter(({ topicId, originKey, endOffsets }) => {
      return (
        originKey !== '' &&
        endOffsets.some((end) => end > 0) &&
        !term.entries.has(partitionId({ topicId, partition: 0 }))
      );
    });
    const missing = new Set<string>();
    for (const { topicId, originKey, originTopicId } of pending) {
      const origin = await readCheckpoint(bucket, originKey, this.#scheduler).catch(readFault);
      if (origin instanceof BucketError) {
        onBucketError('checkpoint', origin);
        missing.add(topicId);
        continue;
      }
      for (const entry of origin.partitions.values()) {
        if (entry.topicId !== originTopicId) continue;
        const adopted = { ...entry, topicId };
        term.entries.set(partitionId(adopted), adopted);
        term.needsRoot = true;
        missing.add(topicId);
      }
    }
    return missing;
  }

  /** Starts the round on each broker that has joined, with the entries of the partitions that it leads. */
  async #sendEntries({ generation, entries }: Term, joined: readonly Arrival[]): Promise<void> {
    const { image } = this.#context.controller;
    const byLeader = new Map<number, CheckpointEntry[]>(joined.map(({ request }) => [request.brokerId, []]));
    let holdsCommits = true;
    for (const topic of image.topics) {
      for (const [partition, { leader, leaderEpoch, remote = initialRemotePointer }] of isBackedUp(image, topic)
        ? topic.partitions
        : []) {
        const id = { topicId: topic.id, partition };
        const previous = entries.get(partitionId(id));
        byLeader
          .get(leader)
          ?.push({ ...entryAt(id, remote, previous), leaderEpoch, isComplete: previous?.isComplete ?? false });
        holdsCommits &&= byLeader.has(leader);
      }
    }
    const holdMs = holdsCommits ? holdLimitMs(this.#failedHolds) : 0;
    const slices = await Array.fromAsync(byLeader.values(), (led) => encodeEntries(led, this.#scheduler));
    joined.forEach(({ respond }, index) =>
      respond({ ...proceed, generation, round: image.offset, holdMs, entries: must(slices[index]) }),
    );
  }

  /** Returns the response to the reports. */
  async #write(term: Term, cut: Cut, reports: readonly Report[]): Promise<RoundResponse> {
    const { controller, ownership } = this.#context;
    const { epoch, generation, repeatable } = term;
    const { image } = cut;
    const reportsDigest = digestOf(reports);
    const reported = await decodeEntries(
      reports.flatMap(({ entries }) => entries),
      this.#scheduler,
    );
    const missingOrigins = await this.#adoptOrigins(term, image);
    const result = {
      image,
      startImage: cut.startImage,
      previous: term.entries,
      needsRoot: term.needsRoot,
      missingOrigins,
      keepsEnds: term.mayBeOutdated,
      unreportedTopics: new Map(
        reports.map(({ brokerId, unreportedTopicIds }) => [brokerId, new Set(unreportedTopicIds)]),
      ),
      reported,
      committingProducerIds: new Set(reports.flatMap(({ committingProducerIds }) => committingProducerIds)),
    };
    const coordinators = reports.map((report) => ({
      epochs: report.coordinatorEpochs,
      transactions: decodeUnfinished(report.transactions),
    }));
    let { sequence } = controller.image.remoteCheckpoint ?? noProgress;
    let draft = undefined as CheckpointDraft | undefined;
    let repeated = repeatable?.reportsDigest === reportsDigest && mayRepeat(term, repeatable, cut) && repeatable;
    const isCommitted = await controller.commit(epoch, (latest) => {
      const { unfinished, isComplete } = currentTransactions(coordinators, latest);
      const wasHeld = isComplete && reports.every((report) => report.wasHeld);
      draft = new CheckpointDraft({ ...result, wasHeld, unfinished }, latest);
      if (draft.records.length > 0 || draft.isConsistent() !== repeatable?.checkpoint.isConsistent) repeated = false;
      // An outage of the bucket leaves a gap of one sequence number, and then retries the next one without a commit.
      if (repeated || (draft.records.length === 0 && term.unpublished > 1)) return [];
      sequence++;
      const progress = { ...progressRecord(latest), ...(repeatable && { consistentAt: term.consistentAt }), sequence };
      return [...draft.records, progress];
    });
    if (!isCommitted || draft === undefined || ownership.generation !== generation) return dropped;
    term.rounds++;
    this.#reportIfPartial(draft, cut);
    if (repeated) return this.#repeat(term, repeated, cut);
    term.repeatable = undefined;
    const isRetry = term.unpublished > 0;
    term.unpublished++;
    const { partitions } = draft;
    // The leaders' entries can add a restored topic too, and its origin must stay until they are stored.
    term.needsRoot ||= [...missingOrigins].some((topicId) => partitions.has(partitionId({ topicId, partition: 0 })));
    const checkpoint = await this.#prepare(term, cut, reports, draft, sequence);
    if (!(await this.#publish(term, checkpoint))) return dropped;
    // Only a gap in the sequence numbers reveals the loss of a flagged checkpoint, and a repetition would fill it.
    const isPlain = !isRetry && !checkpoint.isRoot && !checkpoint.dropsTopic;
    // Without a commit, only the reports of all brokers show that none of them follows another controller.
    if (isPlain && reports.length === [...image.cluster.aliveBrokers()].length)
      term.repeatable = { checkpoint, image, reportsDigest };
    return proceed;
  }

  /** Continues the term from a committed draft, and returns its checkpoint. */
  async #prepare(term: Term, cut: Cut, reports: readonly Report[], draft: CheckpointDraft, sequence: number) {
    const { settings } = this.#context;
    const { generation } = term;
    const { image, round, time, durationMs } = cut;
    const history = historySettingNames.map((name) => ({
      name,
      value: String(Math.min(settings.current[name], Number.MAX_SAFE_INTEGER)),
    }));
    const { partitions } = draft;
    const dropsTopic = term.entries.keys().some((id) => !partitions.has(id));
    term.entries = partitions;
    // An absent broker may have the values that delete least.
    const absent = reports.length < image.cluster.brokers.size || reports.length === 0 ? term.settings : [];
    term.settings = [...leastDeleting([...reports.flatMap((report) => report.settings), ...absent]), ...history];
    const isConsistent = draft.isConsistent();
    const name = { generation, sequence, time, durationMs, isConsistent, isRoot: term.needsRoot, dropsTopic };
    const key = checkpointKey(name);
    if (isConsistent) term.mayBeOutdated = false;
    return {
      ...name,
      key,
      round,
      consistentAt: isConsistent ? time : term.consistentAt,
      mayBeOutdated: term.mayBeOutdated,
      imageKey: await this.#uploadImage(term, cut),
      intervalMs: settings.current['remote.tail.interval.ms'],
      elapsedMs: Math.ceil(this.#context.world.clock.wall()) - time,
      settings: term.settings,
      partitions,
    };
  }

  /**
   * Stores the previous checkpoint again with a new time, which leaves the disks of an idle cluster alone. It keeps the
   * sequence number, so it precedes the checkpoints of a successor even if its upload is late.
   */
  async #repeat(term: Term, previous: Repeatable, cut: Cut): Promise<RoundResponse> {
    const { bucket, controller, settings } = this.#context;
    const { round, time, durationMs } = cut;
    const imageKey = await this.#uploadImage(term, cut);
    const consistentAt = previous.checkpoint.isConsistent ? time : term.consistentAt;
    const content = { ...previous.checkpoint, round, time, durationMs, imageKey, consistentAt };
    const checkpoint = { ...content, key: checkpointKey(content) };
    // The brokers read the checkpoint that the metadata names, so it is replaced before it expires, or if it is lost.
    const named = must(parseCheckpointKey(must(controller.image.remoteCheckpoint).key));
    const mustCommit =
      Math.abs(time - named.time) >= settings.current['remote.gc.delay.ms'] ||
      (term.rounds % roundsPerCheck === 0 && !(await hasBothCopies(bucket, named.key)));
    if (!mustCommit) await putWithCopy(bucket, checkpoint.key, await encodeCheckpoint(checkpoint, this.#scheduler));
    else if (!(await this.#publish(term, checkpoint))) return dropped;
    term.repeatable = { ...previous, checkpoint };
    term.consistentAt = consistentAt;
    return checkpoint.isConsistent ? { ...proceed, consistentAt } : proceed;
  }

  /**
   * An upload can take effect after this controller has been replaced. The key is therefore committed before a listing
   * can show the checkpoint, and a successor continues from its copy. Returns false once the epoch has ended.
   */
  async #publish(term: Term, checkpoint: Checkpoint): Promise<boolean> {
    const { bucket, controller } = this.#context;
    const { key, consistentAt } = checkpoint;
    const commit = (change: Partial<RemoteCheckpointRecord>): Promise<boolean> =>
      controller.commit(term.epoch, (latest) => [{ ...progressRecord(latest), ...change }]);
    const body = await encodeCheckpoint(checkpoint, this.#scheduler);
    await bucket.put(copyKey(key), body);
    if (!(await commit({ key }))) return false;
    term.unpublished = 0;
    await bucket.put(key, body);
    term.needsRoot = false;
    term.consistentAt = consistentAt;
    return commit(checkpoint.isConsistent ? { consistentAt } : {});
  }

  /** A single partial round is normal, for example during a leader election. */
  #reportIfPartial(draft: CheckpointDraft, { slowestBrokerId, durationMs }: Cut): void {
    this.#failedHolds = draft.isConsistent() || draft.incompleteTopics.length > 0 ? 0 : this.#failedHolds + 1;
    if (holdLimitMs(this.#failedHolds) > maxHoldMs) {
      this.#context.logger.warn(
        { slowestBrokerId, durationMs },
        `the rounds of the backup take more than ${maxHoldMs} ms, or a transaction coordinator is unavailable. The ` +
          'next round delays commits for longer. Check the network and the load of the slowest broker',
      );
    }
    this.#partialRounds = draft.isConsistent() ? 0 : this.#partialRounds + 1;
    if (this.#partialRounds === 0 || this.#partialRounds % partialRoundsPerWarning !== 0) return;
    const topics = draft.incompleteTopics.slice(0, topicsPerWarning);
    const cause =
      topics.length > 0
        ? 'some partitions have no leader, cannot upload all records or have a hanging transaction'
        : 'a broker or a transaction coordinator is unavailable or slow';
    this.#context.logger.warn(
      { rounds: this.#partialRounds, topics },
      `the backup checkpoint does not advance, because ${cause}`,
    );
  }

  /** Returns the key of a stored image with the content of the round's image. */
  async #uploadImage(term: Term, { image, round }: Cut): Promise<string> {
    const { world, bucket, clusterId } = this.#context;
    const { uploaded, generation } = term;
    if (uploaded !== undefined && hasSameContent(uploaded.image, image)) {
      const { key } = uploaded;
      if (term.rounds % roundsPerCheck !== 0 || (await hasBothCopies(bucket, key))) return key;
    }
    const key = metadataKey(this.#stamps.next({ generation, offset: round }));
    await putWithCopy(bucket, key, await encodeMetadataObject(world, { clusterId, image }));
    term.uploaded = { image, key };
    return key;
  }
}

/** Returns a record that repeats the committed progress. */
function progressRecord({ remoteCheckpoint = noProgress }: MetadataImage): RemoteCheckpointRecord {
  return { type: 'remoteCheckpoint', ...remoteCheckpoint };
}

function digestOf(reports: readonly Report[]): string {
  const hash = createHash('sha256');
  for (const { entries, transactions, ...fields } of reports)
    for (const part of [...entries, transactions, JSON.stringify(fields)]) hash.update(part);
  return hash.digest('hex');
}

/** Returns true if the metadata is unchanged, and the keys stay in order although the clock can be set back. */
function mayRepeat({ needsRoot }: Term, { checkpoint, image }: Repeatable, cut: Cut): boolean {
  const isLater = checkpointKey({ ...checkpoint, time: cut.time }) > checkpoint.key;
  return isLater && !needsRoot && image.topics === cut.image.topics && hasSameContent(image, cut.image);
}

/** Compares two images, except for the pointers and offsets that a checkpoint has itself. */
function hasSameContent(before: MetadataImage, after: MetadataImage): boolean {
  const {
    offset: _offset,
    epoch: _epoch,
    remoteCheckpoint: _progress,
    remoteTopics: _offsets,
    topics,
    ...parts
  } = after;
  const names = Object.keys(parts) as (keyof typeof parts)[];
  if (names.some((name) => before[name] !== after[name]) || before.topics.size !== topics.size) return false;
  const withoutPointer = ({ deleted: _notRestored, ...partition }: PartitionImage): PartitionImage => ({
    ...partition,
    remote: initialRemotePointer,
  });
  return [...topics].every((topic) => {
    const former = before.topics.getById(topic.id);
    if (former === topic) return true;
    if (former?.partitions.size !== topic.partitions.size) return false;
    return [...topic.partitions].every(([index, partition]) => {
      const old = must(former.partitions.get(index));
      return old === partition || samePartition(withoutPointer(old), withoutPointer(partition));
    });
  });
}

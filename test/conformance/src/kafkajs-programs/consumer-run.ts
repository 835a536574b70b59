/** Runs a consumer program with one library, and records what the program can observe. */
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '@tidelog/base';
import type { Consumer, EachBatchPayload, EachMessagePayload, Kafka, Producer } from '@tidelog/kafkajs';
import type { Call, ConsumerProgram, Step } from './consumer-programs.ts';
import { offsetsOf, outcomeOf, visibleOffsets, type Fixture, type Library } from './topics.ts';

export interface ConsumerResult {
  /** The deliveries and the outcomes of the calls, by partition. */
  readonly logs: readonly (readonly string[])[];
  /** The crashes, and the outcomes of calls after the shutdown. */
  readonly errors: readonly unknown[];
  /** The committed offsets after the shutdown. Undefined if they depend on timing. */
  readonly committed: readonly (number | undefined)[];
  /** The committed offsets that the handlers have read. */
  readonly readCommits: readonly number[];
  /** Each commit or delivery that was past a message that the program had neither resolved nor skipped. */
  readonly violations: readonly string[];
}

interface PartitionState {
  readonly partition: number;
  readonly log: string[];
  calls: number;
  /** The offset at which kafkajs would continue. */
  next: number;
  /** The highest offset up to which the program has ever resolved, committed or skipped. */
  reached: number;
  /** The offset in the latest COMMIT_OFFSETS event. */
  committed: number;
  isResolvedLate: boolean;
}

/** One call of a handler. */
interface Delivery {
  readonly consumer: Consumer;
  readonly state: PartitionState;
  readonly payload: EachMessagePayload | EachBatchPayload;
}

const stallMs = 60_000;
/** After a fault, nothing predicts which messages still arrive. */
const faultyRunMs = 1500;

export class ConsumerRun {
  readonly #fixture: Fixture;
  readonly #program: ConsumerProgram;
  readonly #groupId: string;
  readonly #kafka: Kafka;
  readonly #partitions: readonly PartitionState[];
  readonly #consumers: Consumer[] = [];
  readonly #errors: unknown[] = [];
  readonly #readCommits: number[] = [];
  readonly #violations: string[] = [];
  /** The handlers and timers that are running, and the calls that the handlers do not await. */
  readonly #pending = new Set<Promise<unknown>>();
  #transactions: Promise<unknown> = Promise.resolve();
  #producer: Producer | undefined;
  #idleFetches = 0;
  #hasStopped = false;

  constructor(fixture: Fixture, program: ConsumerProgram, { library, name }: { library: Library; name: string }) {
    this.#fixture = fixture;
    this.#program = program;
    this.#groupId = name;
    this.#kafka = fixture.connect(library, name);
    this.#partitions = visibleOffsets[program.topic].map((_, partition) => {
      return { partition, log: [], calls: 0, next: 0, reached: 0, committed: 0, isResolvedLate: false };
    });
  }

  async run(): Promise<ConsumerResult> {
    const { topic, lastCommit, shutdown, hasFaults, config } = this.#program;
    const consumer = await this.#start();
    await this.#untilDone();
    const commitsLast = lastCommit !== undefined && !this.#hasStopped && !hasFaults;
    if (commitsLast) await this.#commit(consumer, must(this.#partitions[0]), lastCommit);
    this.#hasStopped = true;
    await consumer[shutdown]();
    while (this.#pending.size > 0) await Promise.allSettled(this.#pending);
    const position = { topic, partition: 0, offset: '0' };
    this.#errors.push(await outcomeOf(() => consumer.seek(position)), await outcomeOf(() => consumer.paused()));
    await Promise.all([...this.#consumers, this.#producer].map(async (client) => await client?.disconnect()));
    const found = await this.#committed();
    const committed = this.#partitions.map((state) => {
      const offset = must(found[state.partition]);
      this.#check('the last commit', state, offset);
      // Only the drop-in commits when it stops. With two partitions, each commit depends on the other's progress.
      const varies = config.autoCommit === false ? topic === 'pair' : state.isResolvedLate;
      return varies && !(commitsLast && state.partition === 0) ? undefined : offset;
    });
    const logs = this.#partitions.map(({ log }) => log);
    return { logs, errors: this.#errors, committed, readCommits: this.#readCommits, violations: this.#violations };
  }

  async #start(): Promise<Consumer> {
    const { topic, handler, config } = this.#program;
    const retry = { initialRetryTime: 10, maxRetryTime: 200, retries: 100 };
    const consumer = this.#kafka.consumer({
      groupId: this.#groupId,
      maxWaitTimeInMs: 30,
      heartbeatInterval: 100,
      retry,
    });
    this.#consumers.push(consumer);
    consumer.on(consumer.events.FETCH, () => this.#idleFetches++);
    consumer.on(consumer.events.CRASH, ({ payload: { error, restart } }) => {
      this.#errors.push(`crash: ${error.name}, restart: ${restart}`);
      this.#hasStopped ||= !restart;
    });
    consumer.on(consumer.events.COMMIT_OFFSETS, ({ payload }) => {
      for (const { partition, offset } of payload.topics.flatMap(({ partitions }) => partitions)) {
        const state = must(this.#partitions[partition]);
        state.committed = Number(offset);
        this.#check('a commit', state, state.committed);
      }
    });
    await consumer.connect();
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    const handle = (payload: Delivery['payload']): Promise<void> => this.#track(this.#handle(consumer, payload));
    await consumer.run({ ...config, [handler]: handle });
    return consumer;
  }

  /** Waits until no message is left, and then for a few fetches, which would bring unexpected messages. */
  async #untilDone(): Promise<void> {
    const { hasFaults } = this.#program;
    const deadline = performance.now() + (hasFaults ? faultyRunMs : stallMs);
    for (; !this.#hasStopped; await sleep(10)) {
      const isAtEnd = this.#partitions.every((state) => this.#firstFrom(state, state.next) === Infinity);
      if (!isAtEnd || this.#pending.size > 0) this.#idleFetches = 0;
      if (this.#idleFetches >= 3) return;
      if (performance.now() > deadline) return void (hasFaults || this.#violations.push('the consumer has stalled'));
    }
    if (!hasFaults) await Promise.allSettled(this.#pending);
  }

  async #handle(consumer: Consumer, payload: Delivery['payload']): Promise<void> {
    const { topic, steps, config } = this.#program;
    const batch = 'batch' in payload ? payload.batch : undefined;
    const offsets = ('batch' in payload ? payload.batch.messages : [payload.message]).map(({ offset }) =>
      Number(offset),
    );
    const state = must(this.#partitions['batch' in payload ? payload.batch.partition : payload.partition]);
    const delivery = { consumer, state, payload };
    // Whether a batch includes the marker in the next segment depends on prefetching.
    const lag = batch && topic !== 'compacted' ? `, lag ${batch.offsetLag()} of ${batch.highWatermark}` : '';
    state.log.push(`receive ${offsets.join()}${lag}`);
    state.isResolvedLate = false;
    this.#check('a delivery', state, must(offsets[0]));
    const step: Step = steps[state.calls++] ?? {
      calls: batch ? [{ call: 'resolveInBatch', index: -1 }] : [],
      end: 'return',
    };
    // A request would give a commit that is still in flight the time to complete.
    if (step.calls.some(({ call }) => call === 'readCommitted'))
      this.#readCommits.push(this.#firstFrom(state, state.committed));
    for (const call of step.calls) {
      const outcome = await outcomeOf(() => this.#call(call, delivery));
      state.log.push(`${call.call} ${JSON.stringify(outcome) ?? ''}`);
    }
    const fails = step.end === 'throw' || step.end === 'crash' || step.end === 'seekAndThrow';
    if (!fails && (batch === undefined || config.eachBatchAutoResolve)) this.#move(state, must(offsets.at(-1)) + 1);
    this.#end(step, delivery);
    if (fails) throw step.end === 'crash' ? new TypeError('a bug') : new Error('not yet');
  }

  #end(step: Step, delivery: Delivery): void {
    const { consumer, state, payload } = delivery;
    if (step.end === 'stop') {
      this.#hasStopped = true;
      void this.#track(consumer.stop());
    } else if (step.end === 'seek' || step.end === 'seekAndThrow') {
      this.#move(state, step.offset);
      consumer.seek({ topic: this.#program.topic, partition: state.partition, offset: String(step.offset) });
    } else if (step.end === 'pause') {
      const resume = payload.pause();
      const later = (): void => {
        state.isResolvedLate = step.lateOffset !== undefined;
        if (step.lateOffset !== undefined) this.#resolve(delivery, step.lateOffset);
        resume();
      };
      void this.#track(sleep(20).then(later));
    }
  }

  async #call(call: Call, delivery: Delivery): Promise<unknown> {
    const { consumer, state } = delivery;
    const payload = delivery.payload as EachBatchPayload;
    const { cluster } = this.#fixture;
    switch (call.call) {
      case 'resolveInBatch': {
        const { messages } = payload.batch;
        return this.#resolve(delivery, Number(messages.at(call.index % (messages.length + 1))?.offset ?? -1));
      }
      case 'resolveNothing':
        return this.#resolve(delivery, Number(payload.batch.messages[0]?.offset) - 1);
      case 'resolveOffset':
        return this.#resolve(delivery, call.offset);
      case 'heartbeat':
        return await payload.heartbeat();
      case 'commitOffsets':
        return await this.#commit(consumer, state, call.offset);
      case 'commitInvalid':
        return await consumer.commitOffsets([{ topic: this.#program.topic, partition: 0, offset: '-5' }]);
      case 'commitIfNecessary':
        return await payload.commitOffsetsIfNecessary();
      case 'commitUncommitted':
        return await payload.commitOffsetsIfNecessary(payload.uncommittedOffsets());
      case 'readCommitted':
        return void this.#readCommits.push(must((await this.#committed())[state.partition]));
      case 'commitTransaction':
      case 'abortTransaction':
        return await this.#transact(state, call.offset, call.call === 'commitTransaction' ? 'commit' : 'abort');
      case 'join':
        if (this.#consumers.length === 1 && !this.#hasStopped) void this.#track(this.#start());
        return await sleep(150);
      case 'expel':
        return await cluster.rebalance(this.#groupId);
      default:
        return void cluster.intercept({ api: call.api, clientId: this.#groupId, times: 1, disconnect: call.when });
    }
  }

  #resolve({ state, payload }: Delivery, offset: number): void {
    this.#move(state, offset + 1);
    (payload as EachBatchPayload).resolveOffset(String(offset));
  }

  #commit(consumer: Consumer, state: PartitionState, offset: number): Promise<void> {
    state.reached = Math.max(state.reached, offset);
    return consumer.commitOffsets([{ topic: this.#program.topic, partition: state.partition, offset: String(offset) }]);
  }

  /** The partitions share one producer, so their transactions run one at a time. */
  #transact(state: PartitionState, offset: number, end: 'commit' | 'abort'): Promise<void> {
    const topics = [{ topic: this.#program.topic, partitions: [{ partition: state.partition, offset: `${offset}` }] }];
    const run = async (): Promise<void> => {
      this.#producer ??= this.#kafka.producer({ transactionalId: this.#groupId });
      await this.#producer.connect();
      const transaction = await this.#producer.transaction();
      await transaction.sendOffsets({ consumerGroupId: this.#groupId, topics }).catch(async (error: unknown) => {
        await transaction.abort();
        throw error;
      });
      if (end === 'commit') state.reached = Math.max(state.reached, offset);
      await transaction[end]();
      if (end === 'abort' || this.#program.hasFaults) return;
      // The group coordinator receives the marker after the transaction has returned.
      while ((await this.#committed())[state.partition] !== offset) await sleep(5);
    };
    const result = this.#transactions.then(run, run);
    this.#transactions = result;
    return result;
  }

  #move(state: PartitionState, next: number): void {
    state.next = next;
    state.reached = Math.max(state.reached, next);
  }

  #check(what: string, state: PartitionState, offset: number): void {
    const unresolved = this.#firstFrom(state, state.reached);
    if (offset > unresolved) this.#violations.push(`${what} is past ${unresolved} in partition ${state.partition}`);
  }

  /** Returns the offset of the first message that a consumer at this position receives, or Infinity. */
  #firstFrom({ partition }: PartitionState, position: number): number {
    return offsetsOf(this.#program.topic, partition).find((offset) => offset >= position) ?? Infinity;
  }

  /** Returns the message at which a new consumer would start in each partition. */
  async #committed(): Promise<number[]> {
    const [found] = await this.#fixture.admin.fetchOffsets({ groupId: this.#groupId, topics: [this.#program.topic] });
    return this.#partitions.map((state) => {
      const { offset } = must(found?.partitions.find(({ partition }) => partition === state.partition));
      return this.#firstFrom(state, Number(offset));
    });
  }

  #track<T>(work: Promise<T>): Promise<T> {
    const end = (): void => {
      this.#pending.delete(work);
      this.#idleFetches = 0;
    };
    this.#pending.add(work);
    work.then(end, end);
    return work;
  }
}

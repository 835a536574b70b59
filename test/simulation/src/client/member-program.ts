/**
 * The program of a group member. It alternates between the ways to read a consumer, with handlers that are slow or
 * fail. It also pauses, seeks, commits and closes, both in its handlers and at random times.
 */
import type { ConsumerBatch, FailureOptions, Message } from '@tidelog/client';
import { errorMessage } from '@tidelog/base';
import { oneOf } from '../random-choice.ts';
import type { Application } from '../workload/application.ts';
import { SimulatedCrash } from '../workload/slot.ts';
import type { Delivery, Ordering } from './assignment-model.ts';
import type { CheckedConsumer } from './checked-consumer.ts';

class HandlerFailure extends Error {
  readonly delivery: Delivery;

  constructor(delivery: Delivery) {
    super(`the handler failed at offset ${delivery.offset}`);
    this.delivery = delivery;
  }
}

export class MemberProgram {
  readonly #member: CheckedConsumer;
  readonly #application: Application;
  readonly #injectsFaults: () => boolean;
  /** Ends the current run or batch loop. */
  #read = new AbortController();
  /** How many more handlers may run at the same time. */
  #freeHandlers = 0;

  constructor(member: CheckedConsumer, injectsFaults: () => boolean) {
    this.#member = member;
    this.#application = member.application;
    this.#injectsFaults = injectsFaults;
  }

  async run(): Promise<void> {
    const reads = [
      () => this.#runMessages('partition'),
      () => this.#runMessages('key'),
      () => this.#runMessages('key'),
      () => this.#runMessages('none'),
      () => this.#runBatches(),
      () => this.#runBatches(),
      () => this.#loopMessages(),
      () => this.#loopBatches(),
    ];
    this.#application.spawn(() => this.#interferePeriodically());
    while (!this.#member.isClosing) {
      this.#read = new AbortController();
      this.#freeHandlers = oneOf(this.#application.random, [1, 4, 4]);
      const read = oneOf(this.#application.random, reads);
      await read().catch((error: unknown) => this.#onReadFailed(error));
      for (const model of this.#member.assigned) model.onReadEnded();
    }
    await this.#member.close();
    throw new SimulatedCrash('the consumer has closed');
  }

  #onReadFailed(error: unknown): void {
    if (error instanceof HandlerFailure) return;
    this.#application.fail('unexpected client error', `the consumer failed: ${errorMessage(error)}`);
  }

  async #runMessages(orderBy: Ordering): Promise<void> {
    await this.#member.consumer.run((message) => this.#handle([message], orderBy), { ...this.#runOptions(), orderBy });
  }

  async #runBatches(): Promise<void> {
    const options = { ...this.#runOptions(), ...this.#batchOptions() };
    await this.#member.consumer.runBatches((batch) => this.#handle(batch.messages, 'partition', batch), options);
  }

  async #loopMessages(): Promise<void> {
    for await (const message of this.#member.consumer) await this.#handle([message], 'partition');
  }

  async #loopBatches(): Promise<void> {
    for await (const { messages } of this.#member.consumer.batches(this.#batchOptions())) {
      await this.#handle(messages, 'partition');
    }
  }

  #runOptions() {
    const { random } = this.#application;
    const setAside: FailureOptions['onFailed'] = (error, { offset }) => {
      if (error instanceof HandlerFailure && error.delivery.offset === offset) error.delivery.markProcessed();
      else this.#application.fail('offset skipped', `offset ${offset} was set aside, but ${errorMessage(error)}`);
    };
    return {
      concurrency: this.#freeHandlers,
      attempts: oneOf(random, [1, 2]),
      // During a long backoff, the other keys get far ahead.
      backoff: { baseMs: oneOf(random, [100, 2000]) },
      onFailed: oneOf(random, [setAside, undefined]),
      signal: this.#read.signal,
    };
  }

  #batchOptions() {
    const { random } = this.#application;
    return { maxMessages: oneOf(random, [3, 20]), maxWaitMs: oneOf(random, [0, 50]), signal: this.#read.signal };
  }

  async #handle(messages: readonly Message[], ordering: Ordering, batch?: ConsumerBatch<Message>): Promise<void> {
    const deliveries = this.#member.onDelivered(messages, ordering);
    const unmarked: Delivery[] = [];
    if (--this.#freeHandlers < 0) this.#application.fail('concurrency exceeded', 'too many handlers are running');
    try {
      for (const delivery of deliveries) {
        await this.#process(delivery);
        if (batch !== undefined && this.#happens(0.03)) return batch.redeliverUnprocessed();
        unmarked.push(delivery);
        if (batch === undefined || !this.#happens(0.5)) continue;
        batch.markProcessed(delivery.offset);
        for (const done of unmarked.splice(0)) done.markProcessed();
      }
      for (const done of unmarked) done.markProcessed();
    } finally {
      this.#freeHandlers++;
      for (const delivery of deliveries) delivery.end();
    }
  }

  async #process(delivery: Delivery): Promise<void> {
    if (this.#happens(0.2)) {
      // A few handlers outlast a heartbeat interval, so that a rebalance finds them running.
      await this.#application.sleep(this.#happens(0.03) ? 1200 : 200 * this.#application.random.next() ** 3);
      this.#member.checkProgress();
      if (this.#happens(0.15)) {
        this.#interfere();
        if (this.#happens(0.5)) await this.#application.sleep(50);
      }
    }
    if (this.#happens(0.03)) throw new HandlerFailure(delivery);
  }

  async #interferePeriodically(): Promise<void> {
    while (this.#injectsFaults()) {
      await this.#application.sleep(1500 * this.#application.random.next());
      this.#member.checkProgress();
      this.#interfere();
    }
  }

  #interfere(): void {
    if (this.#member.isClosing) return;
    const draw = this.#application.random.next();
    if (draw < 0.3) this.#member.seek();
    else if (draw < 0.6) void this.#member.pause();
    else if (draw < 0.75) void this.#member.commit();
    else if (draw < 0.95) this.#read.abort();
    else void this.#member.close();
  }

  #happens(probability: number): boolean {
    return this.#injectsFaults() && this.#application.random.next() < probability;
  }
}

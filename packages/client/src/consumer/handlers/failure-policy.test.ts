import { must } from '@tidelog/base';
import { ErrorCode, Produce } from '@tidelog/protocol';
import { describe, expect, test } from 'vitest';
import { KafkaError } from '../../kafka-error.ts';
import { RetryLater, UnrecoverableError } from '../../queue/core/job-errors.ts';
import { string } from '../../serde/serde.ts';
import { topic } from '../../serde/topic.ts';
import { ScriptedBroker, settle } from '../../testing/scripted-broker.ts';
import type { CommonRunOptions } from './run-loop.ts';

/** Rejects `x` as an invalid record. */
function deserialize(bytes: Buffer | null): string {
  if (String(bytes) === 'x') throw new Error('malformed');
  return String(bytes);
}

const orders = topic('orders', { value: { ...string, deserialize } });

function rejectB(value: string): void {
  if (value === 'b') throw new Error('no price');
}

describe.each(['run', 'runBatches'] as const)('%s', (method) => {
  async function start(letters: string) {
    const broker = await ScriptedBroker.start();
    broker.append('orders-0', letters);
    const consumer = broker.kafka.consumer({ group: 'billing', topics: [orders], stopAtEnd: true });
    /** Handles the messages, and then closes the consumer, which commits. */
    const consume = async (
      handle: (value: string, attempt: number) => void,
      options: CommonRunOptions = {},
    ): Promise<void> => {
      const ended =
        method === 'run'
          ? consumer.run(({ value }, { attempt }) => handle(value, attempt), options)
          : consumer.runBatches((batch) => {
              for (const { value, offset } of batch) {
                handle(value, batch.attempt);
                batch.markProcessed(offset);
              }
            }, options);
      try {
        await ended;
      } finally {
        await consumer.close();
      }
    };
    return { broker, consumer, consume };
  }

  test.each([
    { letters: 'abc', offset: 1, error: 'no price' },
    { letters: 'xac', offset: 0, error: 'malformed' },
  ])('the commit stops at the failed message of $letters', async ({ letters, offset, error }) => {
    const { broker, consume } = await start(letters);
    await expect(consume(rejectB)).rejects.toThrow(error);
    expect(broker.writes).toEqual([`OffsetCommit orders-0@${offset}`]);
  });

  test('a retry repeats only the failed message', async () => {
    const { broker, consume } = await start('abc');
    let handled = '';
    const failOnce = (value: string): void => {
      handled += value;
      if (handled === 'ab') rejectB(value);
    };
    await consume(failOnce, { attempts: 2, deadLetter: 'dead' });
    expect([handled, ...broker.writes]).toEqual(['abbc', 'OffsetCommit orders-0@3']);
  });

  test('the handler and the backoff function get the number of the attempt', async () => {
    const { consume } = await start('b');
    const calls: unknown[] = [];
    const handle = (value: string, attempt: number): void => {
      calls.push(attempt);
      rejectB(value);
    };
    const backoff = (attempt: number, error: unknown): number => calls.push(`${attempt} ${String(error)}`);
    await expect(consume(handle, { attempts: 3, backoff })).rejects.toThrow('no price');
    expect(calls).toEqual([1, '1 Error: no price', 2, '2 Error: no price', 3]);
  });

  test('UnrecoverableError skips the remaining attempts, and RetryLater uses up none', async () => {
    const { consume } = await start('a');
    const errors = [new RetryLater({ delayMs: 1 }), new RetryLater({ at: 1 }), new UnrecoverableError('no such user')];
    const attempts: number[] = [];
    const handle = (_: string, attempt: number): void => {
      throw must(errors[attempts.push(attempt) - 1]);
    };
    await expect(consume(handle, { attempts: 5 })).rejects.toThrow('no such user');
    expect(attempts).toEqual([1, 1, 1]);
  });

  test("another message's UnrecoverableError takes no attempts from a message", async () => {
    const { broker, consume } = await start('bc');
    const handle = (value: string, attempt: number): void => {
      if (value === 'b') throw new UnrecoverableError('no such user');
      if (attempt < 4) throw new Error('no database');
    };
    await consume(handle, { attempts: 5, backoff: { baseMs: 1 }, deadLetter: 'dead' });
    expect(broker.writes).toEqual([expect.stringMatching(/^Produce dead-. b$/), 'OffsetCommit orders-0@2']);
  });

  test.each([
    [{ baseMs: -1 }, 'Invalid backoff'],
    [{ baseMs: 1, delay: 1 }, 'Unknown backoff option "delay"'],
    [() => Number.NaN, 'no price (the backoff function returned NaN, not a delay)'],
  ])('the backoff %o is reported', async (backoff, message) => {
    const { consume } = await start('b');
    await expect(consume(rejectB, { attempts: 2, backoff })).rejects.toThrow(message);
  });

  test('a backoff leaves the only handler slot to another partition', async () => {
    const { broker, consumer, consume } = await start('bc');
    broker.append('orders-1', 'de');
    broker.assign([0, 1]);
    let handled = '';
    const handle = (value: string): void => {
      if (value === 'b') broker.append('orders-1', 'f');
      rejectB(value);
      handled += value;
      if (value === 'f') consumer.stop();
    };
    await consume(handle, { attempts: 2, backoff: { baseMs: 3_600_000 } });
    expect(handled).toBe('def');
  });

  test.each(['b', 'x'])('the commit passes %s only once its dead letter is acknowledged', async (letter) => {
    const { broker, consumer, consume } = await start(`a${letter}c`);
    let processed: number | undefined;
    void broker.delayNext(Produce, async () => {
      await settle();
      processed = consumer.lag()[0]?.processed;
    });
    await consume(rejectB, { deadLetter: 'dead' });
    expect(processed).toBeLessThanOrEqual(1);
    expect(broker.writes).toEqual([expect.stringMatching(`^Produce dead-. ${letter}$`), 'OffsetCommit orders-0@3']);
  });

  test('the commit stops at a message whose dead letter is rejected', async () => {
    const { broker, consume } = await start('abc');
    broker.failNext(Produce, ErrorCode.MESSAGE_TOO_LARGE);
    await expect(consume(rejectB, { deadLetter: 'dead' })).rejects.toMatchObject({ code: 'MESSAGE_TOO_LARGE' });
    expect(broker.writes.slice(1)).toEqual(['OffsetCommit orders-0@1']);
  });

  test('a message is neither committed nor a dead letter if onFailed throws', async () => {
    const { broker, consume } = await start('bc');
    const onFailed = () => settle().then(() => Promise.reject(new Error('no database')));
    await expect(consume(rejectB, { onFailed, deadLetter: 'dead' })).rejects.toThrow('no database');
    expect(broker.writes).toEqual(['OffsetCommit orders-0@0']);
  });

  test('a message that fails because a client is closing is no dead letter', async () => {
    const { broker, consume } = await start('abc');
    const handle = (value: string): void => {
      if (value === 'b') throw new KafkaError('CLOSED', 'The producer is closed');
    };
    await expect(consume(handle, { deadLetter: 'dead' })).rejects.toMatchObject({ code: 'CLOSED' });
    expect(broker.writes).toEqual(['OffsetCommit orders-0@1']);
  });

  test('a message whose retries are canceled is neither committed nor a dead letter', async () => {
    const { broker, consumer, consume } = await start('abc');
    const handle = (value: string): void => {
      if (value === 'b') consumer.stop();
      rejectB(value);
    };
    await consume(handle, { attempts: 2, deadLetter: 'dead' });
    expect(broker.writes).toEqual(['OffsetCommit orders-0@1']);
  });
});

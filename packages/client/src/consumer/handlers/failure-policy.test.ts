import { ErrorCode, Produce } from '@tidelog/protocol';
import { describe, expect, test } from 'vitest';
import { KafkaError } from '../../kafka-error.ts';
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
    const consume = async (handle: (value: string) => void, options: CommonRunOptions = {}): Promise<void> => {
      const ended =
        method === 'run'
          ? consumer.run(({ value }) => handle(value), options)
          : consumer.runBatches((batch) => {
              for (const { value, offset } of batch) {
                handle(value);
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

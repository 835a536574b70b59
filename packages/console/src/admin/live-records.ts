/**
 * Streams a topic's new records as server-sent events until the client disconnects:
 *
 *    start      the stream has started
 *    message    one record
 *    skipped    the number of records skipped because the client was too slow
 *    problem    the error that ends the stream
 *
 * Event IDs contain the position in each partition, so a client that reconnects with Last-Event-ID misses nothing. The
 * log is read no faster than the socket accepts data.
 */
import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { KafkaError, partitionName, type Consumer, type Kafka, type Message } from '@tidelog/client';
import { readOffsets, topicNow } from '@tidelog/operations';
import type { FastifyReply } from 'fastify';
import type { Problem } from '../api/problem.ts';
import type { LiveChoice } from '../api/records.ts';
import { placesIn, placesText } from './core/places.ts';
import { sendProblem } from './problems.ts';
import { recordView } from './record-view.ts';
import { filterOf, followRecords } from './records.ts';

export interface LiveWanted extends LiveChoice {
  readonly topic: string;
  /** The Last-Event-ID header of a reconnecting client, or an empty string. */
  readonly lastId: string;
  /**
   * Rechecks the client's authorization. The broker reads the topic as itself, so an ACL change would not otherwise end
   * the stream.
   */
  readonly rejection: () => Problem | undefined;
}

/** Limits concurrent streams, each of which can buffer several megabytes. */
const mostReaders = 20;
/** The heartbeat interval, which lets both the client and the broker detect a dead connection. */
const beatMs = 10_000;
/** A stream that lags by more than this many records in a partition skips to the newest records. */
const mostBehind = 2000;
const newestRecords = 100;
/** Limits the records per millisecond. A person cannot read more, and the limit protects the broker. */
const mostPerMs = 2;
const pieceLength = 256 * 1024;

export class LiveRecords {
  readonly #kafka: Kafka;
  #readers = 0;

  constructor(kafka: Kafka) {
    this.#kafka = kafka;
  }

  async send(wanted: LiveWanted, reply: FastifyReply): Promise<FastifyReply> {
    if (this.#readers >= mostReaders) {
      const detail =
        `This broker already serves the maximum of ${mostReaders} live streams: close one, or use another ` +
        "broker's console";
      return sendProblem(reply, { title: 'TOO_MANY_READERS', status: 503, detail });
    }
    const { raw } = reply;
    if (raw.destroyed) return reply;
    this.#readers++;
    raw.once('close', () => this.#readers--);
    const places = await this.#placesOf(wanted);
    if (raw.destroyed) return reply;
    const consumer = followRecords(this.#kafka, wanted.topic, places);
    const beat = setInterval(() => raw.writableNeedDrain || raw.write(':\n\n'), beatMs);
    raw.once('close', () => {
      clearInterval(beat);
      void consumer.close();
    });
    reply.type('text/event-stream').header('cache-control', 'no-store');
    return reply.send(Readable.from(eventsOf(consumer, wanted, places)));
  }

  async #placesOf({ topic, partition: chosen, lastId }: LiveWanted): Promise<Map<number, number>> {
    const { partitions } = await topicNow(this.#kafka.cluster, topic);
    const named = partitions
      .filter(({ partition }) => chosen === undefined || partition === chosen)
      .map(({ partition }) => ({ topic, partition }));
    const ends = await readOffsets(this.#kafka.admin, named, 'latest');
    const last = placesIn(lastId);
    return new Map(
      named.map((one) => {
        const end = ends.get(partitionName(one));
        const place = last.get(one.partition) ?? end ?? 0;
        return [one.partition, Math.min(place, end ?? place)];
      }),
    );
  }
}

async function* eventsOf(consumer: Consumer, wanted: LiveWanted, places: Map<number, number>): AsyncGenerator<string> {
  const fits = filterOf(wanted);
  yield eventText('start', {}, placesText(places));
  try {
    for await (const { partition, messages } of consumer.batches({ maxMessages: 200 })) {
      const rejection = wanted.rejection();
      if (rejection !== undefined) {
        yield eventText('problem', rejection);
        return;
      }
      const found = fits === undefined ? messages : messages.filter(fits);
      const next = (messages.at(-1)?.offset ?? -1) + 1;
      places.set(partition, next);
      yield* piecesOf(found, placesText(places));
      const newest = newestOf(consumer, partition);
      if (newest !== undefined && newest > next) {
        consumer.seek(wanted.topic, partition, newest);
        places.set(partition, newest);
        yield eventText('skipped', newest - next, placesText(places));
      }
      await sleep(found.length / mostPerMs);
    }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    yield eventText('problem', { title: error.code, status: 503, detail: error.message });
  }
}

/** Returns the offset to skip to if the stream lags too far behind in a partition, and undefined otherwise. */
function newestOf(consumer: Consumer, partition: number): number | undefined {
  const { processed = 0, lag = 0 } = consumer.lag().find((one) => one.partition === partition) ?? {};
  return lag > mostBehind ? processed + lag - newestRecords : undefined;
}

function* piecesOf(messages: readonly Message[], lastId: string | undefined): Generator<string> {
  let piece = '';
  for (const [i, message] of messages.entries()) {
    const isLast = i === messages.length - 1;
    piece += eventText('message', recordView(message), isLast ? lastId : undefined);
    if (!isLast && piece.length < pieceLength) continue;
    yield piece;
    piece = '';
  }
}

function eventText(kind: 'start' | 'message' | 'skipped' | 'problem', data: unknown, id?: string): string {
  // `message` is the default event type, so it needs no `event` line.
  const name = kind === 'message' ? '' : `event: ${kind}\n`;
  return `${name}${id === undefined ? '' : `id: ${id}\n`}data: ${JSON.stringify(data)}\n\n`;
}

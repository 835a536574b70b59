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
import { fetchTopic, readOffsets } from '@tidelog/operations';
import type { FastifyReply } from 'fastify';
import type { Problem } from '../api/problem.ts';
import type { LiveQuery } from '../api/records.ts';
import { decodePositions, encodePositions } from './core/positions.ts';
import { sendProblem } from './problems.ts';
import { recordView } from './record-view.ts';
import { filterOf, followRecords } from './records.ts';

export interface LiveRequest extends LiveQuery {
  readonly topic: string;
  /** The Last-Event-ID header of a reconnecting client, or an empty string. */
  readonly lastId: string;
  /**
   * Rechecks the client's authorization, and returns the error if access is now denied. The broker reads the topic with
   * its own credentials, so without this check a revoked ACL would not end the stream.
   */
  readonly rejection: () => Problem | undefined;
}

/** Limits concurrent streams, each of which can buffer several megabytes. */
const maxStreams = 20;
/** The heartbeat interval, which lets both the client and the broker detect a dead connection. */
const heartbeatMs = 10_000;
/** A stream that lags by more than this many records in a partition skips to the newest records. */
const maxLag = 2000;
const newestRecords = 100;
/**
 * The maximum number of records that a stream sends per millisecond. The limit protects the broker, and a person could
 * not read records any faster.
 */
const maxRecordsPerMs = 2;
const chunkLength = 256 * 1024;

export class LiveRecords {
  readonly #kafka: Kafka;
  #readers = 0;

  constructor(kafka: Kafka) {
    this.#kafka = kafka;
  }

  async send(request: LiveRequest, reply: FastifyReply): Promise<FastifyReply> {
    if (this.#readers >= maxStreams) {
      const detail =
        `This broker already serves the maximum of ${maxStreams} live streams: close one, or use another ` +
        "broker's console";
      return sendProblem(reply, { title: 'TOO_MANY_READERS', status: 503, detail });
    }
    const { raw } = reply;
    if (raw.destroyed) return reply;
    this.#readers++;
    raw.once('close', () => this.#readers--);
    const positions = await this.#startPositions(request);
    if (raw.destroyed) return reply;
    const consumer = followRecords(this.#kafka, request.topic, positions);
    const heartbeat = setInterval(() => raw.writableNeedDrain || raw.write(':\n\n'), heartbeatMs);
    raw.once('close', () => {
      clearInterval(heartbeat);
      void consumer.close();
    });
    reply.type('text/event-stream').header('cache-control', 'no-store');
    return reply.send(Readable.from(eventsOf(consumer, request, positions)));
  }

  async #startPositions({ topic, partition: chosen, lastId }: LiveRequest): Promise<Map<number, number>> {
    const { partitions } = await fetchTopic(this.#kafka.cluster, topic);
    const named = partitions
      .filter(({ partition }) => chosen === undefined || partition === chosen)
      .map(({ partition }) => ({ topic, partition }));
    const ends = await readOffsets(this.#kafka.admin, named, 'latest');
    const last = decodePositions(lastId);
    return new Map(
      named.map((one) => {
        const end = ends.get(partitionName(one));
        const position = last.get(one.partition) ?? end ?? 0;
        return [one.partition, Math.min(position, end ?? position)];
      }),
    );
  }
}

async function* eventsOf(
  consumer: Consumer,
  request: LiveRequest,
  positions: Map<number, number>,
): AsyncGenerator<string> {
  const matches = filterOf(request);
  yield eventText('start', {}, encodePositions(positions));
  try {
    for await (const { partition, messages } of consumer.batches({ maxMessages: 200 })) {
      const rejection = request.rejection();
      if (rejection !== undefined) {
        yield eventText('problem', rejection);
        return;
      }
      const found = matches === undefined ? messages : messages.filter(matches);
      const next = (messages.at(-1)?.offset ?? -1) + 1;
      positions.set(partition, next);
      yield* chunksOf(found, encodePositions(positions));
      const newest = newestOf(consumer, partition);
      if (newest !== undefined && newest > next) {
        consumer.seek(request.topic, partition, newest);
        positions.set(partition, newest);
        yield eventText('skipped', newest - next, encodePositions(positions));
      }
      await sleep(found.length / maxRecordsPerMs);
    }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    yield eventText('problem', { title: error.code, status: 503, detail: error.message });
  }
}

/** Returns the offset to skip to if the stream lags too far behind in a partition, and undefined otherwise. */
function newestOf(consumer: Consumer, partition: number): number | undefined {
  const { processed = 0, lag = 0 } = consumer.lag().find((one) => one.partition === partition) ?? {};
  return lag > maxLag ? processed + lag - newestRecords : undefined;
}

function* chunksOf(messages: readonly Message[], lastId: string | undefined): Generator<string> {
  let chunk = '';
  for (const [i, message] of messages.entries()) {
    const isLast = i === messages.length - 1;
    chunk += eventText('message', recordView(message), isLast ? lastId : undefined);
    if (!isLast && chunk.length < chunkLength) continue;
    yield chunk;
    chunk = '';
  }
}

function eventText(kind: 'start' | 'message' | 'skipped' | 'problem', data: unknown, id?: string): string {
  // `message` is the default event type, so it needs no `event` line.
  const name = kind === 'message' ? '' : `event: ${kind}\n`;
  return `${name}${id === undefined ? '' : `id: ${id}\n`}data: ${JSON.stringify(data)}\n\n`;
}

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
import { Scheduler } from '@tidelog/base';
import { KafkaError, partitionName, type Consumer, type Kafka } from '@tidelog/client';
import { fetchTopic, readOffsets } from '@tidelog/operations';
import type { FastifyReply } from 'fastify';
import type { Problem } from '../api/problem.ts';
import type { LiveQuery, RecordView } from '../api/records.ts';
import type { RecordDecoder } from '../decoders/record-decoder.ts';
import { RecordSelector, slicesOf } from '../records/record-selector.ts';
import { followRecords } from './follow-records.ts';
import { sendProblem } from './replies.ts';

export interface LiveRequest extends LiveQuery {
  readonly topic: string;
  readonly principal: string;
  readonly decoder: RecordDecoder;
  /** The Last-Event-ID header of a reconnecting client, or an empty string. */
  readonly lastId: string;
  /**
   * Rechecks the client's authorization, and returns the error if access is now denied. The broker reads the topic with
   * its own credentials, so without this check a revoked ACL would not end the stream.
   */
  readonly rejection: () => Promise<Problem | undefined>;
}

/** Limits concurrent streams, each of which can buffer several megabytes. */
const maxStreams = 20;
const maxStreamsPerPrincipal = 10;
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
  readonly #streams = new Set<LiveRequest>();

  constructor(kafka: Kafka) {
    this.#kafka = kafka;
  }

  async send(request: LiveRequest, reply: FastifyReply): Promise<FastifyReply> {
    const selector = new RecordSelector(Scheduler.of(this.#kafka.cluster.world), request.decoder, request);
    const own = [...this.#streams].filter(({ principal }) => principal === request.principal);
    if (this.#streams.size >= maxStreams || own.length >= maxStreamsPerPrincipal) {
      const detail =
        `This broker serves at most ${maxStreams} live streams, and ${maxStreamsPerPrincipal} for each principal: ` +
        "close one, or use another broker's console";
      return sendProblem(reply, { title: 'TOO_MANY_READERS', status: 503, detail });
    }
    const { raw } = reply;
    if (raw.destroyed) return reply;
    this.#streams.add(request);
    raw.once('close', () => this.#streams.delete(request));
    const positions = await this.#startPositions(request);
    if (raw.destroyed) return reply;
    const consumer = followRecords(this.#kafka, request.topic, positions, request.isolation);
    const heartbeat = setInterval(() => raw.writableNeedDrain || raw.write(':\n\n'), heartbeatMs);
    raw.once('close', () => {
      clearInterval(heartbeat);
      consumer.stop();
    });
    // Without X-Accel-Buffering, nginx delays the events until its buffer is full.
    reply.type('text/event-stream').header('cache-control', 'no-store').header('x-accel-buffering', 'no');
    return reply.send(Readable.from(eventsOf(consumer, request, positions, selector)));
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
  selector: RecordSelector,
): AsyncGenerator<string> {
  yield eventText('start', {}, encodePositions(positions));
  try {
    for await (const { partition, messages } of consumer.batches({ maxMessages: 200 })) {
      const rejection = await request.rejection();
      if (rejection !== undefined) {
        yield eventText('problem', rejection);
        return;
      }
      const records = messages.map((message) => ({ ...message, headers: message.headers.stored }));
      for (const slice of slicesOf(records)) {
        const { matches } = await selector.select(partition, slice);
        positions.set(partition, (slice.at(-1)?.offset ?? -1) + 1);
        yield* chunksOf(matches, encodePositions(positions));
        await sleep(matches.length / maxRecordsPerMs);
      }
      const next = positions.get(partition) ?? 0;
      const newest = newestOf(consumer, partition);
      if (newest !== undefined && newest > next) {
        consumer.seek(request.topic, partition, newest);
        positions.set(partition, newest);
        yield eventText('skipped', newest - next, encodePositions(positions));
      }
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

function* chunksOf(records: readonly RecordView[], lastId: string | undefined): Generator<string> {
  let chunk = '';
  for (const [i, record] of records.entries()) {
    const isLast = i === records.length - 1;
    chunk += eventText('message', record, isLast ? lastId : undefined);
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

/**
 * The maximum length of an event ID. The client sends the ID back in the Last-Event-ID header, whose size is limited.
 */
const maxLength = 4000;

/**
 * Encodes the next offset of each partition as the ID of a server-sent event, for example `0:12,1:7`. Returns undefined
 * if the topic has too many partitions for the ID to fit.
 */
export function encodePositions(positions: ReadonlyMap<number, number>): string | undefined {
  const text = Array.from(positions, ([partition, offset]) => `${partition}:${offset}`).join(',');
  return text.length > maxLength ? undefined : text;
}

/** Parses an event ID, ignoring malformed entries. */
export function decodePositions(text: string): Map<number, number> {
  const found = text.matchAll(/(?<=^|,)(\d{1,10}):(\d{1,15})(?=,|$)/g);
  return new Map(Array.from(found, ([, partition, offset]) => [Number(partition), Number(offset)]));
}

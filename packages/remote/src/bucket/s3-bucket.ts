/**
 * A bucket in Amazon S3 or a compatible store, for `s3:` URLs. Only open-bucket.ts imports this file, and only on
 * demand, because loading the SDK takes about 300 ms and 20 MiB.
 */
import { createHash } from 'node:crypto';
import { globalAgent } from 'node:https';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import {
  DeleteObjectCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  S3Client,
  type ListObjectsV2CommandInput,
  type PutObjectCommandInput,
  type PutObjectCommandOutput,
  type S3ClientConfig,
} from '@aws-sdk/client-s3';
import {
  BucketError,
  Chunks,
  crc32cOf,
  createHttpsAgent,
  errorMessage,
  silentLogger,
  toError,
  type Bucket,
  type BucketCallOptions,
  type BucketErrorKind,
  type GetOptions,
  type ListOptions,
  type ObjectBody,
  type ObjectPage,
} from '@tidelog/base';
import { partsOf } from './object-body.ts';

export interface S3Settings {
  readonly endpoint?: string | undefined;
  /** Defaults to the region in the AWS environment or profile, or else to us-east-1. */
  readonly region?: string | undefined;
  /** remote.storage.addressing.style */
  readonly addressingStyle?: 'auto' | 'path' | 'virtual' | undefined;
  /** remote.storage.sse */
  readonly encryption?: 'AES256' | 'aws:kms' | 'aws:kms:dsse' | undefined;
  readonly kmsKeyId?: string | undefined;
}

export interface S3BucketOptions extends S3Settings {
  readonly bucket: string;
  /** Empty, or ends with a slash. */
  readonly prefix: string;
  readonly pageSize?: number;
}

type Checksums = Pick<PutObjectCommandInput, 'ChecksumCRC32C' | 'ContentMD5'>;

interface RawResponse {
  readonly statusCode: number;
  readonly headers: Readonly<Record<string, string | undefined>>;
  body: Readable;
}

const agent = {
  keepAlive: true,
  // The callers limit their concurrency. A request that waited for one of the SDK's 50 sockets could time out unsent.
  maxSockets: Infinity,
  // Node.js applies NODE_USE_ENV_PROXY and --use-env-proxy only to its global agents.
  proxyEnv: globalAgent.options.proxyEnv,
  // Only this timeout closes a tunnel whose CONNECT gets no response. The SDK clears it once a request is connected.
  ...(globalAgent.options.proxyEnv !== undefined && { timeout: globalAgent.options.timeout }),
};

export class S3Bucket implements Bucket {
  #client: S3Client;
  readonly #config: S3ClientConfig;
  readonly #options: S3BucketOptions;
  /**
   * The checksum with which the store verifies uploads. CRC-32C needs a twentieth of the CPU time of MD5, but some
   * stores ignore or reject it. Uploads carry both until a response shows which one applies.
   */
  #checksum: 'crc32c' | 'md5' | undefined;
  /** False for a store such as rclone, which lists by modification time. Its listings are then read completely. */
  #listsInOrder: boolean | undefined;
  /** The operations for which the store has returned a validator, such as an ETag. */
  readonly #returnsValidator = new Set<string>();

  private constructor(config: S3ClientConfig, options: S3BucketOptions) {
    this.#client = createClient(config);
    this.#config = config;
    this.#options = options;
  }

  /** Sends no request to the store. Credentials come from the SDK's standard chain. */
  static async open(options: S3BucketOptions): Promise<S3Bucket> {
    const { endpoint, region, addressingStyle = 'auto' } = options;
    const config: S3ClientConfig = {
      ...(endpoint !== undefined && { endpoint }),
      forcePathStyle: addressingStyle === 'auto' ? endpoint !== undefined : addressingStyle === 'path',
      requestHandler: { httpAgent: agent, httpsAgent: createHttpsAgent(agent) },
      maxAttempts: 1,
      // By default, the SDK sends trailing checksums, which several compatible stores do not support.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      expectContinueHeader: false,
      logger: silentLogger,
    };
    const resolved = region ?? (await new S3Client(config).config.region().catch(() => 'us-east-1'));
    return new S3Bucket({ ...config, region: resolved }, options);
  }

  async put(key: string, body: ObjectBody, { signal }: BucketCallOptions = {}): Promise<void> {
    const crc = { ChecksumCRC32C: crc32cHeader(body) };
    if (this.#checksum === 'crc32c') return void (await this.#upload(key, body, crc, signal));
    const md5 = { ContentMD5: await md5Header(body) };
    if (this.#checksum === undefined) {
      try {
        const response = await this.#upload(key, body, { ...crc, ...md5 }, signal);
        this.#checksum = response.ChecksumCRC32C === crc.ChecksumCRC32C ? 'crc32c' : 'md5';
        return;
      } catch (error) {
        const status = statusOf((error as Error).cause);
        if (status !== 400 && status !== 501) throw error;
      }
    }
    await this.#upload(key, body, md5, signal);
    this.#checksum = 'md5';
  }

  async get(key: string, { range, signal, onProgress }: GetOptions = {}): Promise<Buffer> {
    const Range = range && `bytes=${range.position}-${range.position + range.length - 1}`;
    try {
      const command = new GetObjectCommand({ ...this.#locate(key), Range });
      const { Body, ETag, LastModified } = await this.#client.send(command, abortOn(signal));
      const pieces: Buffer[] = [];
      let size = 0;
      for await (const piece of Body as AsyncIterable<Buffer>) {
        size += piece.length;
        if (size > (range?.length ?? Infinity)) throw unexpectedResponse('ignores the Range header');
        pieces.push(piece);
        onProgress?.();
      }
      // A store can lack the ETag of a file that was copied into its directory.
      this.#checkValidator('download', ETag ?? LastModified);
      return Buffer.concat(pieces);
    } catch (error) {
      const startsAfterEnd = statusOf(error) === 416;
      if (startsAfterEnd) return Buffer.alloc(0);
      throw toBucketError(key, error);
    }
  }

  async list(prefix: string, { after = '', signal, onProgress }: ListOptions = {}): Promise<ObjectPage> {
    try {
      const page = await this.#listPages(prefix, { after, signal, onProgress });
      const dependsOnOrder = page.objects.length > 0 && (page.hasMore || after !== '');
      if (!dependsOnOrder) return page;
      // Tidelog's keys sort before a tilde, so a store that returns one of them does not list by key.
      const probe = { after: `${prefix}~`, signal };
      this.#listsInOrder ??= (await this.#listPages(prefix, probe)).objects.every(({ key }) => key > probe.after);
      if (this.#listsInOrder) return page;
      const { objects } = await this.#listPages(prefix, { signal, onProgress, minObjects: Infinity });
      return { objects: objects.filter(({ key }) => key > after), hasMore: false };
    } catch (error) {
      throw toBucketError(prefix, error);
    }
  }

  async delete(key: string, { signal }: BucketCallOptions = {}): Promise<void> {
    try {
      await this.#client.send(new DeleteObjectCommand(this.#locate(key)), abortOn(signal));
    } catch (cause) {
      const error = toBucketError(key, cause);
      if (error.kind !== 'notFound') throw error;
    }
  }

  /** The SDK caches credentials without an expiry time, and their files, forever. The connections are kept. */
  reloadCredentials(): void {
    const { requestHandler, systemClockOffset } = this.#client.config;
    const config = { ...this.#config, requestHandler, systemClockOffset, ignoreCache: true };
    this.#client = createClient(config);
  }

  close(): void {
    this.#client.destroy();
  }

  /** Reads pages until it has `minObjects` objects. A versioned bucket may have pages of only delete markers. */
  async #listPages(prefix: string, options: ListOptions & { readonly minObjects?: number }): Promise<ObjectPage> {
    const { after, signal, onProgress, minObjects = 1 } = options;
    const { bucket: Bucket, prefix: root, pageSize: MaxKeys = 1000 } = this.#options;
    const query = { Bucket, MaxKeys, Prefix: root + prefix };
    const StartAfter = after ? root + after : undefined;
    const sizes = new Map<string, number>();
    let ContinuationToken: string | undefined;
    do {
      // S3Proxy rejects a request that has both.
      const start: Pick<ListObjectsV2CommandInput, 'StartAfter' | 'ContinuationToken'> =
        ContinuationToken === undefined ? { StartAfter } : { ContinuationToken };
      const page = await this.#client.send(new ListObjectsV2Command({ ...query, ...start }), abortOn(signal));
      onProgress?.();
      for (const { Key = '', Size = 0 } of page.Contents ?? []) sizes.set(Key.slice(root.length), Size);
      ContinuationToken = page.IsTruncated === true ? page.NextContinuationToken : undefined;
      if (page.IsTruncated === true && !ContinuationToken)
        throw unexpectedResponse('is a truncated listing without the continuation token of ListObjectsV2');
    } while (ContinuationToken !== undefined && sizes.size < minObjects);
    const objects = Array.from(sizes, ([key, size]) => ({ key, size })).sort((a, b) => (a.key < b.key ? -1 : 1));
    return { objects, hasMore: ContinuationToken !== undefined };
  }

  /** The body is always a stream, because the SDK would hash a buffer with SHA-256 in one blocking call. */
  async #upload(
    key: string,
    body: ObjectBody,
    checksums: Checksums,
    signal: AbortSignal | undefined,
  ): Promise<PutObjectCommandOutput> {
    // The SDK does not notice a failed stream and would leave the request open.
    const failure = new AbortController();
    const Body = Readable.from(piecesOf(body), { objectMode: false }).on('error', (error) => failure.abort(error));
    const ContentLength = body instanceof Chunks ? body.byteLength : body.size;
    const encryption = { ServerSideEncryption: this.#options.encryption, SSEKMSKeyId: this.#options.kmsKeyId };
    const command = new PutObjectCommand({ ...this.#locate(key), ...checksums, ...encryption, Body, ContentLength });
    try {
      const anySignal = AbortSignal.any([failure.signal, ...(signal ? [signal] : [])]);
      const response = await this.#client.send(command, abortOn(anySignal));
      this.#checkValidator('upload', response.ETag);
      return response;
    } catch (error) {
      const sourceError = failure.signal.aborted ? (failure.signal.reason as Error) : undefined;
      // The store may reject a request before it has read the body. The connection is then unusable.
      failure.abort();
      throw sourceError ?? toBucketError(key, error);
    } finally {
      Body.destroy();
    }
  }

  /** Once the store has returned a validator for an operation, a response without one is a proxy's. */
  #checkValidator(operation: 'upload' | 'download', validator: string | Date | undefined): void {
    if (validator !== undefined) this.#returnsValidator.add(operation);
    else if (this.#returnsValidator.has(operation))
      throw unexpectedResponse(`to the ${operation} lacks the ETag that this store returns`);
  }

  #locate(key: string): { readonly Bucket: string; readonly Key: string } {
    return { Bucket: this.#options.bucket, Key: this.#options.prefix + key };
  }
}

/**
 * A firewall or proxy can respond with HTTP 200 and its own content. The SDK would take that for a completed upload,
 * an empty listing or the content of an object.
 */
function createClient(config: S3ClientConfig): S3Client {
  const client = new S3Client(config);
  client.middlewareStack.add(
    (next, { commandName }) =>
      async (request) => {
        const result = await next(request);
        const response = result.response as RawResponse;
        const expected = expectedBody(commandName, response);
        if (expected === undefined) return result;
        const body = await buffer(response.body);
        if (!expected.test(body.toString('utf8', 0, 1024))) throw unexpectedResponse('is not an S3 response');
        response.body = Readable.from([body]);
        return result;
      },
    { step: 'deserialize', priority: 'low' },
  );
  return client;
}

/** Returns the pattern that the start of the body must match, or undefined if the response needs no check. */
function expectedBody(commandName: string | undefined, { statusCode, headers }: RawResponse): RegExp | undefined {
  if (statusCode >= 300 || statusCode === 206 || 'x-amz-request-id' in headers) return undefined;
  if (commandName === 'ListObjectsV2Command') return /<(\w+:)?List(Bucket|Objects)/;
  // Some servers label every response as HTML. Neither an object nor an empty body starts like a document.
  return /html|json/i.test(headers['content-type'] ?? '') ? /^(?!\s*[<{])/ : undefined;
}

function unexpectedResponse(problem: string): Error {
  return new Error(`the response ${problem}. Check remote.storage.endpoint and any proxy`);
}

function abortOn(abortSignal: AbortSignal | undefined): { readonly abortSignal?: AbortSignal } {
  return abortSignal === undefined ? {} : { abortSignal };
}

/** Joins small pieces, because each piece costs a system call. */
async function* piecesOf(body: ObjectBody): AsyncGenerator<Buffer> {
  for await (const part of partsOf(body)) {
    const isFragmented = part.pieces.length * 32 * 1024 > part.byteLength;
    yield* isFragmented ? [part.toBuffer()] : part.pieces;
  }
}

function crc32cHeader(body: ObjectBody): string {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(body instanceof Chunks ? crc32cOf(body) : body.crc32c);
  return bytes.toString('base64');
}

async function md5Header(body: ObjectBody): Promise<string> {
  const hash = createHash('md5');
  for await (const part of partsOf(body, 'checksum')) {
    for (const piece of part.pieces) hash.update(piece);
    await yieldToEventLoop();
  }
  return hash.digest('base64');
}

interface SdkError extends Error {
  readonly $metadata?: { readonly httpStatusCode?: number };
}

const kindsByName: Readonly<Record<string, BucketErrorKind>> = {
  NoSuchKey: 'notFound',
  NoSuchBucket: 'noBucket',
  InvalidBucketName: 'noBucket',
  PermanentRedirect: 'noBucket',
  AuthorizationHeaderMalformed: 'noBucket',
  ExpiredToken: 'denied',
  InvalidToken: 'denied',
  TokenRefreshRequired: 'denied',
  // The SDK corrects its clock from this response, so the next request succeeds.
  RequestTimeTooSkewed: 'unavailable',
};

const hints: Partial<Record<BucketErrorKind, string>> = {
  denied: '. Check the AWS credentials, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and their permissions',
  noBucket: '. Create the bucket, or correct remote.storage.url, remote.storage.endpoint or remote.storage.region',
};

function hintFor({ name }: SdkError, kind: BucketErrorKind): string {
  if (name === 'InvalidObjectState') return '. Move the object out of its archive class, and remove the lifecycle rule';
  if (name.startsWith('KMS.')) return '. Check remote.storage.sse.kms.key.id, and that the key is enabled';
  return hints[kind] ?? '';
}

function statusOf(error: unknown): number | undefined {
  return (error as SdkError | undefined)?.$metadata?.httpStatusCode;
}

/** Translates an error of the AWS SDK into a BucketError whose message names the setting to check. */
function toBucketError(key: string, cause: unknown): BucketError {
  if (cause instanceof BucketError) return cause;
  const error: SdkError = toError(cause);
  const status = statusOf(error);
  const kind = kindOf(error, status);
  const text = errorMessage(error).split('\n')[0]?.replace(/\.$/, '');
  const detail = status === undefined ? text : `${error.name} (HTTP ${status}): ${text}`;
  return new BucketError(kind, key, `${detail}${hintFor(error, kind)}`, { cause });
}

function kindOf({ name, message }: SdkError, status: number | undefined): BucketErrorKind {
  // Other credential errors mean that a configured source, such as the container's endpoint, is unreachable.
  const hasNoCredentials = name === 'CredentialsProviderError' && message.includes('from any providers');
  return kindsByName[name] ?? (status === 401 || status === 403 || hasNoCredentials ? 'denied' : 'unavailable');
}

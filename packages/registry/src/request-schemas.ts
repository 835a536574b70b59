import type { Scheduler } from '@tidelog/base';
import type { ApiRequest } from './core/api-request.ts';
import { maxComparedBytes } from './core/limits.ts';
import { checkSchemaSize, metadataProperties, resolveReference, schemaOf } from './core/queries.ts';
import { sourceBytes, sourceOf } from './core/queries.ts';
import type { LiveSchema, SchemaContent, Version } from './core/records.ts';
import { fail } from './core/registry-error.ts';
import type { RegistryState } from './core/registry-state.ts';
import type { Ticket } from './fair-queue.ts';
import type { SchemaSource, SchemaType } from './formats/format.ts';
import type { Identified, JobResult } from './formats/schema-jobs.ts';
import type { SchemaThread, SchemaWorker } from './formats/schema-thread.ts';

/** The value of the `format` parameter that selects a type's alternative text. */
const alternativeFormats: Partial<Record<SchemaType, string>> = { AVRO: 'resolved', PROTOBUF: 'serialized' };

const writeQueueTicket: Ticket = { principal: '', bytes: 0 };

interface Dependencies {
  readonly request: ApiRequest;
  readonly ticket: Ticket;
  readonly state: RegistryState;
  readonly thread: SchemaThread;
  readonly scheduler: Scheduler;
}

/** The schema work of one request. It keeps the worker's results, so that a retry after a conflict is cheap. */
export class RequestSchemas {
  readonly #deps: Dependencies;
  readonly #results = new Map<string, unknown>();
  #isWriteOverdue: (() => boolean) | undefined;

  constructor(dependencies: Dependencies) {
    this.#deps = dependencies;
  }

  /**
   * Call it when the request holds the write queue. All other writes then wait for its jobs, so these bypass the other
   * jobs of its principal, and end when `isOverdue` returns true.
   */
  onWriteStarted(isOverdue: () => boolean): void {
    this.#isWriteOverdue = isOverdue;
  }

  /** Parses the schema in the request's body. */
  submitted(normalizes: boolean): Promise<Identified> {
    const { request, state } = this.#deps;
    const { submission } = request;
    // Authorize first, so that the response does not reveal whether a subject exists.
    for (const { subject } of submission.references) request.authorize('DESCRIBE', subject);
    const references = submission.references.map((reference) => resolveReference(state, reference));
    const content = { ...submission, references };
    const source = this.#sourceOf(content);
    checkSchemaSize(source);
    return this.#run([normalizes, references], content.type, (worker) => {
      return worker.call('identify', content, source, normalizes);
    });
  }

  /** Returns a schema's text in the format that the request names. */
  async text({ content, fingerprint }: LiveSchema): Promise<string> {
    if (this.#deps.request.query.get('format') !== alternativeFormats[content.type]) return content.text;
    const source = this.#sourceOf(content);
    return await this.#run([fingerprint], content.type, (worker) => worker.call('serialize', content.type, source));
  }

  /**
   * Compares a schema with a subject's versions as the subject's configuration demands, newest first. Returns the
   * messages for the first version that is incompatible. Throws if the schema is not valid as a new version.
   */
  async incompatibilities({ schema, violation }: Identified, versions: readonly Version[]): Promise<string[]> {
    const { request, state, scheduler } = this.#deps;
    const { content, fingerprint } = schema;
    if (violation !== undefined) fail('INVALID_SCHEMA', `invalid ${content.type} schema: ${violation}`);
    const { compatibilityLevel: level, compatibilityPolicy, compatibilityGroup: group } = state.config(request.subject);
    if (level === 'NONE') return [];
    const isBackward = !level.startsWith('FORWARD');
    const isForward = !level.startsWith('BACKWARD');
    const options = { isBackward, isForward, isLenient: compatibilityPolicy === 'LENIENT' };
    const candidate = this.#sourceOf(content);
    const groupOf = (schema: SchemaContent): unknown => group && metadataProperties(schema, [group])[0];
    const ownGroup = groupOf(content);
    let bytes = 0;
    for (const version of versions.toReversed()) {
      if (scheduler.mustYield) await scheduler.yield();
      const old = schemaOf(state, version);
      if (groupOf(old.content) !== ownGroup) continue;
      const previousName = `version ${version.version}`;
      if (old.content.type !== content.type) {
        return [`SCHEMA_TYPE_CHANGED: the new schema is ${content.type}, but ${previousName} is ${old.content.type}`];
      }
      const previous = this.#sourceOf(old.content);
      bytes += sourceBytes(candidate) + sourceBytes(previous);
      if (bytes > maxComparedBytes) {
        const fix = 'delete old versions or use a level that is not transitive';
        fail('INVALID_SCHEMA', `the compatibility check would parse more than ${maxComparedBytes} bytes; ${fix}`);
      }
      const messages = await this.#run([fingerprint, old.fingerprint, options], content.type, (worker) => {
        return worker.call('compare', content.type, { candidate, previous, previousName, ...options });
      });
      if (messages.length > 0 || !level.endsWith('TRANSITIVE')) return messages;
    }
    return [];
  }

  #sourceOf(content: SchemaContent): SchemaSource {
    return sourceOf(this.#deps.state, content, (subject) => this.#deps.request.authorize('DESCRIBE', subject));
  }

  async #run<Value>(
    inputs: unknown[],
    type: SchemaType,
    job: (worker: SchemaWorker) => Promise<JobResult<Value>>,
  ): Promise<Value> {
    const key = JSON.stringify(inputs);
    if (!this.#results.has(key)) {
      if (this.#isWriteOverdue?.() === true) fail('UNAVAILABLE', 'the subject changed during the check; retry');
      const ticket = this.#isWriteOverdue === undefined ? this.#deps.ticket : writeQueueTicket;
      this.#results.set(key, await this.#deps.thread.run(ticket, type, job));
    }
    return this.#results.get(key) as Value;
  }
}

/**
 * Carries the schema registry's IDs over a reset. A serializer that outlives the reset still writes the IDs that it has
 * cached, so each ID must keep its schema. The records are collected as they are written, because a test can kill every
 * broker before the reset.
 */
import type { Broker } from '@tidelog/broker';
import { schemaRegistryTopic } from '@tidelog/base';
import { ErrorCode, recordsOf, type ConditionalAppend, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import type { RegistryRecord, RegistryStore } from '@tidelog/registry';

type Request = RequestOf<typeof ConditionalAppend>;

const maxBatchCharacters = 1024 * 1024;

export class SchemaIds {
  readonly #records = new Map<number, RegistryRecord>();
  #highest = 0;

  get highest(): number {
    return this.#highest;
  }

  /** Runs the handler, which appends synchronously. Its response may never come, even if the records are committed. */
  async observe(broker: Broker | undefined, { records }: Request, handle: () => unknown): Promise<unknown> {
    const replica = broker?.replicas.get(schemaRegistryTopic, 0);
    const before = replica?.nextOffset;
    const reply = handle() as Promise<ResponseInputOf<typeof ConditionalAppend>>;
    if (replica?.nextOffset !== before) this.#keep(records);
    const response = await reply;
    // The kit has no access to a broker that is starting or stopping.
    if (broker === undefined && response.errorCode === ErrorCode.NONE && response.isConflict !== true)
      this.#keep(records);
    return response;
  }

  /** Writes the schemas, but no subjects or settings, to the registry of a new cluster. */
  async restore(open: () => Promise<RegistryStore>): Promise<void> {
    const records = [...this.#records.values()];
    while (records.length > 0) {
      const batch: typeof records = [];
      let size = 0;
      for (const record of records) {
        batch.push(record);
        size += record.value?.length ?? 0;
        if (size > maxBatchCharacters) break;
      }
      const store = await open();
      if (await store.append(batch, await store.sync())) records.splice(0, batch.length);
    }
  }

  #keep(records: Request['records']): void {
    for (const { key, value } of recordsOf(records)) {
      const id = Number(/^\["schema",(\d+)]$/.exec(String(key))?.[1] ?? -1);
      if (id >= 0 && value !== null) this.#records.set(id, { key: String(key), value: String(value) });
      this.#highest = Math.max(this.#highest, id);
    }
  }
}

/**
 * Validates option objects at run time. TypeScript does not check options that come from JavaScript or a configuration
 * file, and ignoring one such as `ssl: true` would be unsafe.
 */
import { KafkaError } from './kafka-error.ts';

/** Lists every option of a type. The compiler reports an option that is missing from the list. */
export type OptionNames<Options> = { readonly [Name in keyof Options]-?: true };

/** The names that kafkajs, the Java client and librdkafka use for each option, in lower case without punctuation. */
const otherNames: Readonly<Record<string, readonly string[]>> = {
  brokers: ['bootstrapservers', 'bootstrapbrokers', 'metadatabrokerlist', 'bootstrap', 'servers'],
  tls: ['ssl', 'securityprotocol'],
  logger: ['loglevel', 'logcreator'],
  openStream: ['socketfactory'],
  timeoutMs: ['retry', 'retries', 'defaultapitimeoutms'],
  connectTimeoutMs: ['connectiontimeout'],
  idleTimeoutMs: ['connectionsmaxidlems'],
  from: ['frombeginning', 'autooffsetreset'],
  commit: ['autocommit', 'enableautocommit'],
  commitIntervalMs: ['autocommitinterval', 'autocommitintervalms'],
  isolation: ['readcommitted', 'readuncommitted'],
  protocol: ['groupprotocol'],
  assignors: ['partitionassigners', 'partitionassignmentstrategy'],
  instanceId: ['groupinstanceid'],
  rack: ['clientrack'],
  processingTimeoutMs: ['maxpollinterval', 'maxpollintervalms'],
  minFetchBytes: ['minbytes', 'fetchminbytes'],
  maxFetchWaitMs: ['maxwaittimeinms', 'fetchmaxwaitms'],
  partitionFetchBytes: ['maxbytesperpartition', 'maxpartitionfetchbytes'],
  maxBufferedBytes: ['maxbytes', 'buffermemory'],
  concurrency: ['partitionsconsumedconcurrently'],
  maxMessages: ['batchsize', 'maxpollrecords', 'maxrecords'],
  attempts: ['retry', 'retries'],
  idempotent: ['enableidempotence'],
  partitioner: ['createpartitioner'],
  batchBytes: ['batchsize'],
  maxRequestBytes: ['maxrequestsize'],
  deliveryTimeoutMs: ['retry', 'retries', 'messagetimeoutms'],
  partitions: ['numpartitions'],
  acknowledgement: ['shareacknowledgementmode'],
  assignment: ['replicaassignment'],
};

/**
 * Throws INVALID_ARGUMENT for an unknown option that has a value, and suggests the option that was probably meant.
 * `hint` is added to the error's message.
 */
export function checkOptions<Options extends object>(
  what: string,
  options: Options,
  names: OptionNames<Options>,
  hint?: string,
): void {
  const suffix = hint === undefined ? '' : ` (${hint})`;
  // A value without entries, such as a number, would select every default.
  if (typeof options !== 'object' || options === null || Array.isArray(options) || options instanceof Date) {
    const actual = Object.prototype.toString.call(options).slice('[object '.length, -1).toLowerCase();
    const expected = `an object with any of ${Object.keys(names).join(', ')}`;
    throw new KafkaError(
      'INVALID_ARGUMENT',
      `Invalid ${what} options of type ${actual}: expected ${expected}${suffix}`,
    );
  }
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || Object.hasOwn(names, name)) continue;
    const meant = closestName(name, Object.keys(names));
    const advice =
      meant === undefined ? 'See the type declarations for the supported options' : `Did you mean "${meant}"?`;
    throw new KafkaError('INVALID_ARGUMENT', `Unknown ${what} option "${name}". ${advice}${suffix}`);
  }
}

/** Throws INVALID_ARGUMENT unless the option is undefined or one of `choices`. */
export function checkChoice<Choice>(name: string, value: Choice | undefined, choices: readonly Choice[]): void {
  if (value === undefined || choices.includes(value)) return;
  throw new KafkaError('INVALID_ARGUMENT', `Invalid ${name} ${String(value)}: expected one of ${choices.join(', ')}`);
}

/** Throws INVALID_ARGUMENT unless the option is undefined or a number of at least `least`. */
export function checkAtLeast(name: string, value: unknown, least: number): void {
  if (value === undefined || (typeof value === 'number' && value >= least)) return;
  const shown = typeof value === 'number' ? value : JSON.stringify(value);
  throw new KafkaError('INVALID_ARGUMENT', `Invalid ${name} ${shown}: expected a number of at least ${least}`);
}

/** Throws INVALID_ARGUMENT unless the option is undefined or a 32-bit integer of at least `least`. */
export function checkInteger(name: string, value: unknown, least: number): void {
  checkAtLeast(name, value, least);
  if (typeof value !== 'number' || (value | 0) === value) return;
  throw new KafkaError('INVALID_ARGUMENT', `Invalid ${name} ${value}: expected an integer from ${least} to 2147483647`);
}

function closestName(given: string, names: readonly string[]): string | undefined {
  const plain = given.toLowerCase().replace(/[^a-z]/g, '');
  const distanceTo = (name: string): number => editDistance(plain, name.toLowerCase());
  const [nearest] = names.toSorted((one, other) => distanceTo(one) - distanceTo(other));
  return (
    names.find((name) => otherNames[name]?.includes(plain)) ??
    (nearest !== undefined && distanceTo(nearest) <= 2 ? nearest : undefined) ??
    names.find((name) => plain.startsWith(name.toLowerCase()) || name.toLowerCase().startsWith(plain))
  );
}

/** Returns the Levenshtein distance. */
function editDistance(one: string, other: string): number {
  let row = Array.from({ length: other.length + 1 }, (_, column) => column);
  for (let line = 0; line < one.length; line++) {
    const next = [line + 1];
    for (let column = 0; column < other.length; column++) {
      const replaced = (row[column] ?? 0) + (one[line] === other[column] ? 0 : 1);
      next.push(Math.min(replaced, (row[column + 1] ?? 0) + 1, (next[column] ?? 0) + 1));
    }
    row = next;
  }
  return row[other.length] ?? 0;
}

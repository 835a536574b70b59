/**
 * Fuzzes message decoding. A decoder must either throw a ProtocolError or return a value that is unchanged by encoding
 * and decoding it again.
 */
import { Chunks, must, type SeededRandom } from '@tidelog/base';
import { ProtocolError } from '../errors.ts';
import type { Message } from '../schema/message.ts';
import { allMessages, plain, sampleValue, versionsOf } from './sample-value.ts';
import { mutate, scattered } from './mutate.ts';

export type Outcome = 'accepted' | 'rejected';

interface Target {
  readonly message: Message;
  readonly version: number;
}

const everyTarget: readonly Target[] = allMessages().flatMap((message) =>
  versionsOf(message).map((version) => ({ message, version })),
);

/** The number of combinations of message and version. */
export const messageTargets: number = everyTarget.length;

/** Mutates and decodes the message version at `index` (modulo `messageTargets`). Throws if the decoder misbehaves. */
export function fuzzMessage(index: number, random: SeededRandom): Outcome {
  const { message, version } = must(everyTarget[index % everyTarget.length]);
  const good = message.encode(sampleValue(message, version, random.below(1 << 30)), version).toBuffer();
  const bytes = random.below(20) === 0 ? random.bytes(random.below(300)) : mutate(good, random);
  const name = `${message.name} v${version}`;
  const value = attempt(name, () => message.decode(scattered(bytes, random), version));
  if (value === undefined) return 'rejected';
  // Re-encoding may legitimately fail. Invalid UTF-8 decodes to replacement characters, which can make a string exceed
  // the length limit.
  const again = attempt(name, () => message.encode(value, version));
  if (again === undefined) return 'rejected';
  const once = JSON.stringify(plain(value));
  const twice = JSON.stringify(plain(message.decode(Chunks.of(again.toBuffer()), version)));
  if (once !== twice) throw new Error(`${name}: the decoded value changed in a round trip: ${bytes.toString('hex')}`);
  return 'accepted';
}

function attempt<T>(name: string, run: () => T): T | undefined {
  try {
    return run();
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw new Error(`${name}: ${String(error)}`, { cause: error });
  }
}

import { Deadlines } from '@tidelog/base';
import { VirtualTime } from '@tidelog/base/testing';
import { expect, test } from 'vitest';
import { defaultNetworkLimits } from './limits.ts';
import { PartialFrames, type PartialFrameHolder } from './partial-frames.ts';

const mebibyte = 2 ** 20;

/** A connection that receives one frame, and stops reading when `PartialFrames` says so. */
class Sender implements PartialFrameHolder {
  missingBytes: number;
  isPaused = false;
  isBackpressured = false;
  isDropped = false;
  readonly #frames: PartialFrames;
  #receivedBytes = 0;

  constructor(frames: PartialFrames, frameBytes: number) {
    this.#frames = frames;
    this.missingBytes = frameBytes;
  }

  receive(maxBytes: number): void {
    if (this.isPaused || this.isDropped || this.missingBytes === 0) return;
    const bytes = Math.min(maxBytes, this.missingBytes);
    this.missingBytes -= bytes;
    this.#receivedBytes += bytes;
    this.#frames.update(this, this.missingBytes === 0 ? 0 : this.#receivedBytes, false);
    this.isPaused = this.#frames.mustWait(this);
  }

  resumeReading(): void {
    this.isPaused = false;
    this.receive(0);
  }

  dropPartialFrame(): void {
    this.isDropped = true;
  }
}

/** Uses the limit of a 2 GiB container. */
function setUp() {
  const time = new VirtualTime();
  const limits = { ...defaultNetworkLimits, partialFramesMaxBytes: 150 * mebibyte };
  const frames = new PartialFrames(limits, time.clock, new Deadlines(time));
  const start = (frameBytes: number, receivedBytes: number): Sender => {
    const sender = new Sender(frames, frameBytes);
    sender.receive(receivedBytes);
    return sender;
  };
  return { time, frames, start };
}

test.each([
  [100, 10],
  [20, 50],
  [5, 100],
])('%d producers that send %d MiB each at the same time all complete', async (count, mebibytes) => {
  const { time, frames, start } = setUp();
  const senders = Array.from({ length: count }, () => start(mebibytes * mebibyte, 4));
  for (let ms = 0; ms < 10_000; ms += 2) {
    for (const sender of senders) sender.receive(256 * 1024);
    await time.advance(2);
  }
  expect(senders.map(({ missingBytes }) => missingBytes)).toEqual(senders.map(() => 0));
  expect(frames.bytes).toBe(0);
});

test.each([0, 12_000])('1000 producers that each send 1 MiB complete after %d ms of backpressure', async (pauseMs) => {
  const { time, start } = setUp();
  const senders = Array.from({ length: 1000 }, () => start(mebibyte, 64 * 1024));
  for (const sender of senders) sender.receive(1);
  for (const sender of senders) sender.isBackpressured = true;
  await time.advance(pauseMs);
  for (const sender of senders) sender.isBackpressured = false;
  for (let ms = 0; ms < 3000; ms += 2) {
    for (const sender of senders) sender.receive(64 * 1024);
    await time.advance(2);
  }
  expect(senders.filter(({ missingBytes }) => missingBytes > 0).length).toBe(0);
});

test('a stalled frame loses its turn, and never delays a small frame', async () => {
  const { time, start } = setUp();
  start(100 * mebibyte, 40 * mebibyte);
  const small = start(mebibyte, 4);
  const large = start(50 * mebibyte, 4);
  expect([small.isPaused, large.isPaused]).toEqual([false, true]);
  await time.advance(1100);
  expect(large.isPaused).toBe(false);
});

test('a queue of stalled frames delays a large frame by at most 15 seconds', async () => {
  const { time, start } = setUp();
  start(100 * mebibyte, 40 * mebibyte);
  for (let i = 0; i < 100; i++) start(100 * mebibyte, 4);
  const honest = start(10 * mebibyte, 4);
  await time.advance(15_100);
  expect(honest).toMatchObject({ isPaused: false, isDropped: false });
});

test.each([
  { bytesPerSecond: 4000, seconds: 200, isDropped: false },
  { bytesPerSecond: 100, seconds: 35, isDropped: true },
  { bytesPerSecond: 0, seconds: 31, isDropped: true },
])('a frame that slows to $bytesPerSecond bytes per second: dropped is $isDropped', async (row) => {
  const { time, start } = setUp();
  const sender = start(2 * mebibyte, mebibyte);
  for (let second = 0; second < row.seconds; second++) {
    sender.receive(row.bytesPerSecond);
    await time.advance(1000);
  }
  expect(sender.isDropped).toBe(row.isDropped);
});

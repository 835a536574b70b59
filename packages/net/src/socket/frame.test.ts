import { SeededRandom, type Chunks } from '@tidelog/base';
import { expect, test } from 'vitest';
import { FrameError, FrameReader } from './frame.ts';

const limits = { minBytes: 8, maxBytes: 1 << 20 };

function framed(body: Buffer): Buffer {
  const length = Buffer.alloc(4);
  length.writeInt32BE(body.length);
  return Buffer.concat([length, body]);
}

function drain(reader: FrameReader): Chunks[] {
  const out: Chunks[] = [];
  for (let frame = reader.next(); frame !== undefined; frame = reader.next()) out.push(frame);
  return out;
}

function faultOf(first: Buffer, maxBytes = limits.maxBytes): string {
  const reader = new FrameReader({ ...limits, maxBytes });
  try {
    reader.push(first);
    drain(reader);
  } catch (error) {
    if (error instanceof FrameError) return error.fault;
  }
  return 'none';
}

test('two frames are reassembled correctly for every split into up to three chunks', () => {
  const bodies = [Buffer.from('first frame'), Buffer.from('the second one')];
  const stream = Buffer.concat(bodies.map(framed));
  for (let i = 0; i <= stream.length; i++) {
    for (let j = i; j <= stream.length; j++) {
      const reader = new FrameReader(limits);
      const frames: Chunks[] = [];
      for (const part of [stream.subarray(0, i), stream.subarray(i, j), stream.subarray(j)]) {
        reader.push(part);
        frames.push(...drain(reader));
      }
      expect(frames.map((frame) => frame.toBuffer().toString())).toEqual(bodies.map(String));
      expect(reader.partialBytes).toBe(0);
    }
  }
});

test('random frames are reassembled from random chunks, even if several chunks are buffered', () => {
  const random = new SeededRandom(11);
  for (let round = 0; round < 50; round++) {
    const bodies = Array.from({ length: 1 + random.below(20) }, () => random.bytes(8 + random.below(9000)));
    const stream = Buffer.concat(bodies.map(framed));
    const reader = new FrameReader(limits);
    const frames: Buffer[] = [];
    for (let at = 0; at < stream.length;) {
      const size = random.below(2) === 0 ? 1 + random.below(30) : 1 + random.below(5000);
      reader.push(stream.subarray(at, at + size));
      at += size;
      if (random.below(3) === 0) frames.push(...drain(reader).map((frame) => frame.toBuffer()));
    }
    frames.push(...drain(reader).map((frame) => frame.toBuffer()));
    expect(Buffer.concat(frames).equals(Buffer.concat(bodies))).toBe(true);
    expect(frames.length).toBe(bodies.length);
  }
});

test('a frame within one chunk, or across large chunks, is returned without copying', () => {
  const reader = new FrameReader(limits);
  const chunk = framed(Buffer.alloc(100, 5));
  reader.push(chunk);
  expect(reader.next()?.pieces[0]?.buffer).toBe(chunk.buffer);
  const large = framed(Buffer.alloc(10_000, 6));
  const parts = [large.subarray(0, 5000), Buffer.from(large.subarray(5000))];
  for (const part of parts) reader.push(part);
  expect(reader.next()?.pieces.map((piece) => piece.buffer)).toEqual(parts.map((part) => part.buffer));
});

test('a frame that arrives byte by byte is coalesced into few buffers, and its bytes are counted', () => {
  const reader = new FrameReader(limits);
  const stream = framed(Buffer.alloc(50_000, 9));
  let frame: Chunks | undefined;
  for (let i = 0; i < stream.length; i++) {
    reader.push(stream.subarray(i, i + 1));
    frame = reader.next();
    expect(reader.partialBytes).toBe(frame === undefined ? i + 1 : 0);
  }
  expect(frame?.byteLength).toBe(50_000);
  expect(frame?.pieces.length).toBeLessThan(50);
});

test('an invalid frame length is rejected after four bytes, and the error identifies the cause', () => {
  expect(faultOf(Buffer.from('160301', 'hex'))).toBe('none');
  expect(faultOf(Buffer.from('16030102', 'hex'))).toBe('tls');
  expect(faultOf(Buffer.from('GET / HTTP/1.1\r\n'))).toBe('http');
  expect(faultOf(Buffer.from('POST /'))).toBe('http');
  expect(faultOf(Buffer.from('SSH-2.0-OpenSSH'))).toBe('ssh');
  expect(faultOf(Buffer.from('ffffffff', 'hex'))).toBe('negative');
  expect(faultOf(Buffer.from('80000000', 'hex'))).toBe('negative');
  expect(faultOf(Buffer.from('7fffffff', 'hex'))).toBe('tooLong');
  expect(faultOf(Buffer.from('00000000', 'hex'))).toBe('tooShort');
  expect(faultOf(Buffer.from('00000007', 'hex'))).toBe('tooShort');
  expect(faultOf(Buffer.from('00100000', 'hex'))).toBe('none');
  expect(faultOf(Buffer.from('00100001', 'hex'))).toBe('tooLong');
});

test('a frame with the maximum length allocates no memory before its bytes arrive', () => {
  const reader = new FrameReader({ minBytes: 8, maxBytes: 0x7fffffff });
  reader.push(Buffer.from('7fffffff00', 'hex'));
  expect(reader.next()).toBeUndefined();
  expect(reader.partialBytes).toBe(5);
});

test('clear() discards all buffered bytes', () => {
  const reader = new FrameReader(limits);
  reader.push(framed(Buffer.alloc(5000)).subarray(0, 3000));
  expect(drain(reader)).toEqual([]);
  reader.push(Buffer.alloc(100));
  expect(reader.partialBytes).toBeGreaterThan(2900);
  reader.clear();
  expect([reader.partialBytes, reader.next()]).toEqual([0, undefined]);
});

test('a large frame read into the receive buffer consists of large pieces, however small the reads are', () => {
  const random = new SeededRandom(5);
  const bodies = [100, 400_000, 32_768, 2_500_000, 900_000].map((size) => random.bytes(size));
  const stream = Buffer.concat(bodies.map(framed));
  const reader = new FrameReader({ ...limits, maxBytes: 1 << 22 });
  const frames: Chunks[] = [];
  for (let at = 0; at < stream.length;) {
    const buffer = reader.receiveBuffer() ?? Buffer.alloc(65_536);
    const size = Math.min(1 + random.below(90_000), buffer.length, stream.length - at);
    stream.copy(buffer, 0, at, at + size);
    reader.push(buffer.subarray(0, size));
    at += size;
    frames.push(...drain(reader));
  }
  expect(frames.map((frame) => frame.toBuffer().equals(bodies.shift() ?? Buffer.alloc(0)))).toEqual(
    frames.map(() => true),
  );
  expect(bodies).toEqual([]);
  // A frame may consist of up to two buffers that arrived together with its length prefix, plus one buffer per MiB.
  for (const frame of frames) {
    expect(frame.pieces.length).toBeLessThanOrEqual(2 + Math.ceil(frame.byteLength / 1_048_576));
  }
});

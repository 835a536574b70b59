/**
 * Stream sockets over node:net, without delay (Nagle) and with keep-alive. Half-open is allowed: a peer that ended its
 * side still gets what is written. The streams' high-water marks are one byte: data goes to `onData` at once and is not
 * hoarded while paused.
 *
 * Many small pieces of one write are gathered into one buffer first, since an entry of a writev costs more than copying
 * a few hundred bytes; large pieces are passed on as they are. When descriptors run out libuv accepts and closes what
 * knocks (so there is no busy loop); errors of the accepting socket that do surface go to `onError`.
 */
import net, {
  createServer,
  connect,
  isIP,
  isIPv4,
  type ListenOptions as NetListenOptions,
  type OnReadOpts,
  type Socket as Stream,
} from 'node:net';
import type { TLSSocket } from 'node:tls';
import { assert } from './assert.ts';
import { nodeTls, TlsAcceptor, writeLargePiecesApart, type Handshake } from './node-tls.ts';
import type {
  ConnectOptions,
  ListenOptions,
  ListeningSocket,
  Network,
  Socket,
  SocketHandlers,
  TlsPeer,
} from './world.ts';

const smallPieceBytes = 2048;
const gatheredBytes = 65_536;
/**
 * A turn reads no more than this from a TLS client, once it has a whole request. A client that has enough requests in
 * flight waits for answers: when they come early, it encrypts its next requests while the rest is served.
 */
const secureTurnBytes = 262_144;

/**
 * Opens the stream of an outbound connection, and says when it may be written to: with TLS, after the handshake. For
 * what does not lead straight to the broker, such as a proxy.
 */
export type OpenStream = (to: StreamTarget, onOpen: () => void) => Stream;

type StreamTarget = Pick<ConnectOptions, 'host' | 'port' | 'tls'>;

function openStream({ host, port, tls }: StreamTarget, onOpen: () => void, onread?: OnReadOpts): Stream {
  const options = { host, port, allowHalfOpen: true, highWaterMark: 1, onread };
  const named = isIP(host) === 0 ? { servername: host } : {};
  const stream =
    tls === undefined ? connect(options, onOpen) : nodeTls().connect({ ...named, ...tls, ...options }, onOpen);
  return stream.setNoDelay(true).setKeepAlive(true);
}

export interface NodeNetworkOptions {
  readonly openStream?: OpenStream | undefined;
  /** Hears how many bytes have come, of any connection, before its handlers do. */
  readonly onReceived?: OnReceived | undefined;
}

type OnReceived = (bytes: number) => void;

export class NodeNetwork implements Network {
  readonly #open: typeof openStream;
  readonly #onReceived: OnReceived | undefined;

  constructor(options: NodeNetworkOptions = {}) {
    this.#open = options.openStream ?? openStream;
    this.#onReceived = options.onReceived;
  }

  listen(options: ListenOptions, onConnection: (socket: Socket) => void): Promise<ListeningSocket> {
    return new Promise((resolve, reject) => {
      const server = createServer({ noDelay: true, keepAlive: true, allowHalfOpen: true, highWaterMark: 1 });
      const acceptor = options.tls && new TlsAcceptor(options.tls);
      server.on('connection', (stream) => {
        const socket = new NodeSocket(stream, this.#onReceived);
        onConnection(socket);
        if (acceptor === undefined || stream.destroyed) socket.use(passReadsOn(stream));
        else acceptor.accept(stream, socket, options.handshakeDelayMs?.());
      });
      server.once('error', reject);
      const { port } = options;
      server.listen(placeOf(options), () => {
        server.off('error', reject);
        server.on('error', (error) => options.onError?.(error));
        const address = server.address();
        resolve({
          port: address !== null && typeof address === 'object' ? address.port : port,
          close: () => {
            server.close();
            return new Promise((closed) => setImmediate(closed));
          },
        });
      });
    });
  }

  connect({ host, port, timeoutMs, tls }: ConnectOptions): Socket {
    let timer: NodeJS.Timeout | undefined;
    const cancel = (): void => clearTimeout(timer);
    const inPlace = new ReadInPlace();
    const onOpen = (): void => {
      cancel();
      socket.onOpen();
    };
    const stream = this.#open({ host, port, tls }, onOpen, inPlace);
    if (timeoutMs !== undefined) {
      const fail = () => stream.destroy(new Error(`no connection to ${host}:${port} within ${timeoutMs} ms`));
      timer = setTimeout(fail, timeoutMs);
      stream.once('close', cancel);
    }
    const socket = new NodeSocket(stream, this.#onReceived);
    inPlace.socket = socket;
    socket.use(stream);
    return socket;
  }
}

/**
 * An address is bound here, where Node can do that: given a host it looks it up and then compiles an expression for
 * IPv6 addresses, which is a tenth of what the first broker of a process takes to start.
 */
function placeOf({ host, port }: ListenOptions): NetListenOptions {
  const { BoundSocket } = net as { readonly BoundSocket?: typeof net.BoundSocket };
  return BoundSocket !== undefined && isIPv4(host) ? { handle: new BoundSocket({ host, port }) } : { host, port };
}

/**
 * What is read here is copied out at once: all connections share it. It takes in one read what a busy leader answers a
 * follower; two cost a sixth more.
 */
const sharedPlace = Buffer.allocUnsafeSlow(262_144);

/**
 * Has Node read into memory that the receiver names, for as long as it names some: a large answer is then in one piece,
 * and was never copied. Without it Node makes a buffer of 64 KiB for each read.
 */
class ReadInPlace implements OnReadOpts {
  /** Node asks for the first buffer before there is one. */
  socket: NodeSocket | undefined;

  readonly buffer = (): Buffer => this.socket?.place() ?? sharedPlace;

  readonly callback = (length: number, from: Uint8Array): boolean => {
    const read = Buffer.from(from.buffer, from.byteOffset, length);
    this.socket?.onData(from === sharedPlace ? copyOf(read) : read);
    // Node begins to read although it was paused before the connection stood: no more than this once.
    return this.socket?.isPaused !== true;
  };
}

/** In memory of its own, so that whoever keeps it keeps nothing else. */
function copyOf(bytes: Buffer): Buffer {
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  copy.set(bytes);
  return copy;
}

/**
 * After each piece that a stream is given it asks for more, in a tick of its own; over TLS that is every 16 KiB. A
 * socket goes on reading unasked, so while nothing waits in it the pieces go straight to who listens.
 */
function passReadsOn(stream: Stream): Stream {
  const push = stream.push.bind(stream);
  stream.push = (chunk: Buffer | null): boolean => {
    if (chunk === null || stream.readableFlowing !== true || stream.readableLength > 0) return push(chunk);
    stream.emit('data', chunk);
    return true;
  };
  return stream;
}

class NodeSocket implements Socket, Handshake {
  /** With TLS, another one after the handshake. */
  #stream: Stream;
  readonly #onReceived: OnReceived | undefined;
  #isInUse = false;
  #handlers: SocketHandlers | undefined;
  readonly remoteAddress: string;
  readonly remotePort: number;
  #error: Error | undefined;
  /** By the receiver. */
  #isPaused = false;
  /** Until the turn ends: it has read enough. */
  #isHeld = false;
  #limitsTurns = false;
  #bytesSinceHeld = 0;
  readonly #onWritten = (error: Error | null | undefined): void => {
    if (!error && this.#stream.writableLength === 0) this.#handlers?.onDrain?.();
  };

  constructor(stream: Stream, onReceived: OnReceived | undefined) {
    this.#onReceived = onReceived;
    this.#stream = stream;
    this.remoteAddress = plainAddress(stream.remoteAddress ?? '');
    this.remotePort = stream.remotePort ?? 0;
    stream.on('error', (error) => this.#onError(error));
  }

  get bufferedBytes(): number {
    return this.#stream.writableLength;
  }

  get isPaused(): boolean {
    return this.#stream.isPaused();
  }

  handle(handlers: SocketHandlers): void {
    this.#handlers = handlers;
  }

  /** Reads, and tells what happens. */
  use(stream: Stream): void {
    this.#isInUse = true;
    stream.on('data', (chunk) => this.onData(chunk as Buffer));
    stream.on('end', () => this.#handlers?.onEnd?.());
    stream.once('close', () => this.#handlers?.onClose(this.#error));
  }

  onOpen(peer?: TlsPeer): void {
    this.#handlers?.onOpen?.(peer);
  }

  onData(chunk: Buffer): void {
    this.#onReceived?.(chunk.length);
    this.#handlers?.onData(chunk);
    if (this.#limitsTurns) this.#limitTurn(chunk.length);
  }

  place(): Buffer | undefined {
    return this.#handlers?.place?.();
  }

  onSecure(stream: TLSSocket): void {
    stream.on('error', (error) => this.#onError(error));
    writeLargePiecesApart(stream);
    this.#stream = stream;
    this.#limitsTurns = true;
    this.use(passReadsOn(stream));
    this.onOpen({ certificate: stream.getPeerX509Certificate() });
  }

  onFailed(error: Error): void {
    this.#onError(error);
    this.#handlers?.onClose(this.#error);
  }

  write(pieces: readonly Uint8Array[]): void {
    assert(this.#isInUse, 'nothing is written before a connection is secure');
    const stream = this.#stream;
    if (stream.destroyed || stream.writableEnded) return;
    const gathered = pieces.length === 1 ? pieces : gather(pieces);
    const last = gathered.at(-1);
    if (last === undefined) return;
    if (gathered.length > 1) stream.cork();
    for (let i = 0; i < gathered.length - 1; i++) stream.write(gathered[i] as Uint8Array);
    stream.write(last, this.#onWritten);
    if (gathered.length > 1) stream.uncork();
  }

  pause(): void {
    this.#isPaused = true;
    this.#stream.pause();
  }

  resume(): void {
    this.#isPaused = false;
    if (!this.#isHeld) this.#stream.resume();
  }

  end(): void {
    this.#stream.destroySoon();
  }

  destroy(reason?: Error): void {
    this.#error ??= reason;
    this.#stream.destroy();
  }

  #limitTurn(bytes: number): void {
    this.#bytesSinceHeld += bytes;
    if (this.#bytesSinceHeld < secureTurnBytes || this.#handlers?.owesAnswer?.() === false) return;
    this.#bytesSinceHeld = 0;
    this.#isHeld = true;
    this.#stream.pause();
    setImmediate(() => {
      this.#isHeld = false;
      if (!this.#isPaused) this.#stream.resume();
    });
  }

  #onError(error: Error): void {
    this.#error ??= error;
  }
}

/** The same bytes in fewer pieces: runs of small ones are copied together. */
export function gather(pieces: readonly Uint8Array[]): readonly Uint8Array[] {
  const out: Uint8Array[] = [];
  let runStart = 0;
  let runBytes = 0;
  const endRun = (end: number): void => {
    if (end - runStart === 1) out.push(pieces[runStart] as Uint8Array);
    else if (runBytes > 0) out.push(Buffer.concat(pieces.slice(runStart, end), runBytes));
  };
  for (let i = 0; i < pieces.length; i++) {
    const piece = pieces[i] as Uint8Array;
    const small = piece.length <= smallPieceBytes;
    if (!small || runBytes + piece.length > gatheredBytes) {
      endRun(i);
      runStart = i;
      runBytes = 0;
    }
    if (small) {
      runBytes += piece.length;
      continue;
    }
    out.push(piece);
    runStart = i + 1;
  }
  endRun(pieces.length);
  return out;
}

/** IPv4 addresses that a dual-stack listener reports in their IPv6 form, as IPv4. */
function plainAddress(address: string): string {
  return address.startsWith('::ffff:') ? address.slice(7) : address;
}

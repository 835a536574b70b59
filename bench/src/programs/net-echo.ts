/**
 * Microbenchmark of the network layer's overhead per request. Sends small pipelined requests to two servers
 * alternately, each in its own process. One uses Tidelog's listener, framing, dispatcher and handler. The other is a
 * bare node:net server that returns the same number of bytes.
 *
 * When reading the results, compare the servers' CPU microseconds per request, because requests per second depend on
 * the machine's load.
 *
 *    node --conditions=source bench/src/programs/net-echo.ts [rounds]
 */
import { fork, type ChildProcess } from 'node:child_process';
import { connect, createServer } from 'node:net';
import { createNodeWorld, noMetrics, silentLogger } from '@tidelog/core';
import { bind, Dispatcher, handler, KafkaListener } from '@tidelog/net';
import { Heartbeat, RequestHeader } from '@tidelog/protocol';
import Table from 'cli-table3';

type Kind = 'tidelog' | 'tidelog async' | 'bare';

const requestsPerRound = 200_000;
const response = { errorCode: 0 };
/** Size of a response frame: length, correlation ID, empty tagged fields and body. */
const responseBytes = 4 + 4 + 1 + Heartbeat.response.encode(response, 4).byteLength;

function requestBytes(): Buffer {
  const header = { requestApiKey: Heartbeat.key, requestApiVersion: 4, correlationId: 1, clientId: 'bench' };
  const request = { groupId: 'group', generationId: 1, memberId: 'member' };
  const pieces = [
    ...RequestHeader.encode(header, Heartbeat.requestHeaderVersion(4)).pieces,
    ...Heartbeat.request.encode(request, 4).pieces,
  ];
  const body = Buffer.concat(pieces);
  const length = Buffer.alloc(4);
  length.writeInt32BE(body.length);
  return Buffer.concat([length, body]);
}

async function serve(kind: Kind): Promise<number> {
  if (kind === 'bare') return serveBare();
  const world = createNodeWorld();
  const heartbeat =
    kind === 'tidelog'
      ? handler(Heartbeat, [0, 4], () => response)
      : handler(Heartbeat, [0, 4], () => Promise.resolve(response), { pipelined: true });
  const shared = { world, logger: silentLogger, metrics: noMetrics };
  const dispatcher = new Dispatcher({ ...shared, handlers: [bind(heartbeat, {})], listenerKind: 'broker' });
  const listener = new KafkaListener({ ...shared, name: 'BENCH', host: '127.0.0.1', port: 0, dispatcher });
  await listener.start();
  return listener.port;
}

/** Starts the baseline server, which only counts request bytes and writes fixed-size responses. Returns its port. */
function serveBare(): Promise<number> {
  const size = requestBytes().length;
  const responses = Buffer.alloc(responseBytes * 100_000, 1);
  const server = createServer({ noDelay: true }, (socket) => {
    let received = 0;
    socket.on('data', (chunk) => {
      received += chunk.length;
      const requests = Math.floor(received / size);
      received -= requests * size;
      socket.write(responses.subarray(0, requests * responseBytes));
    });
    socket.on('error', () => undefined);
  });
  return new Promise((resolve) => {
    server.listen(0, '127.0.0.1', () => {
      const address = server.address();
      resolve(address !== null && typeof address === 'object' ? address.port : 0);
    });
  });
}

interface Result {
  readonly requestsPerSecond: number;
  readonly cpuMicrosPerRequest: number;
}

/** Keeps `window` requests in flight per connection until all have completed. Returns the elapsed milliseconds. */
async function drive(port: number, connections: number, window: number): Promise<number> {
  const request = requestBytes();
  const each = Math.ceil(requestsPerRound / connections);
  const started = performance.now();
  const one = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const socket = connect({ port, host: '127.0.0.1', noDelay: true });
      const batch = Buffer.concat(Array.from({ length: window }, () => request));
      let sent = 0;
      let bytes = 0;
      const send = (): void => {
        const completed = Math.floor(bytes / responseBytes);
        const count = Math.min(window - (sent - completed), each - sent);
        if (count === 0) return;
        sent += count;
        socket.write(batch.subarray(0, count * request.length));
      };
      socket.on('connect', send).on('error', reject);
      socket.on('data', (chunk) => {
        bytes += chunk.length;
        if (bytes === each * responseBytes) socket.end(resolve);
        else send();
      });
    });
  await Promise.all(Array.from({ length: connections }, one));
  return performance.now() - started;
}

async function query<T>(child: ChildProcess, request: string): Promise<T> {
  const response = new Promise<T>((resolve) => child.once('message', (message) => resolve(message as T)));
  child.send(request);
  return response;
}

async function measure(kind: Kind, connections: number, window: number): Promise<Result> {
  const child = fork(new URL(import.meta.url), ['serve', kind], { execArgv: process.execArgv });
  const port = await query<number>(child, 'port');
  await drive(port, connections, window);
  const before = await query<number>(child, 'cpu');
  const elapsedMs = await drive(port, connections, window);
  const cpuMicros = (await query<number>(child, 'cpu')) - before;
  child.kill();
  return {
    requestsPerSecond: (requestsPerRound / elapsedMs) * 1000,
    cpuMicrosPerRequest: cpuMicros / requestsPerRound,
  };
}

const median = (values: number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;

async function main(rounds: number): Promise<void> {
  const head = ['connections', 'in flight', 'server', 'requests/s', 'CPU us/request', 'overhead us'];
  const table = new Table({ head, colAligns: ['right', 'right', 'left', 'right', 'right', 'right'] });
  const kinds: Kind[] = ['bare', 'tidelog', 'tidelog async'];
  for (const [connections, window] of [
    [1, 100],
    [20, 50],
  ] as const) {
    const results = new Map<Kind, Result[]>(kinds.map((kind) => [kind, []]));
    for (let round = 0; round < rounds; round++) {
      for (const kind of kinds) results.get(kind)?.push(await measure(kind, connections, window));
    }
    const bare = median((results.get('bare') ?? []).map((one) => one.cpuMicrosPerRequest));
    for (const [kind, all] of results) {
      const cpu = median(all.map((one) => one.cpuMicrosPerRequest));
      const rate = Math.round(median(all.map((one) => one.requestsPerSecond)));
      table.push([connections, window, kind, rate.toLocaleString('en'), cpu.toFixed(2), (cpu - bare).toFixed(2)]);
    }
  }
  process.stdout.write(`${table.toString()}\n`);
}

const [mode, kind] = process.argv.slice(2);
if (mode === 'serve') {
  const port = await serve(kind as Kind);
  process.on('message', (request) => {
    const { user, system } = process.cpuUsage();
    process.send?.(request === 'port' ? port : user + system);
  });
} else {
  await main(Number(mode ?? 3));
}

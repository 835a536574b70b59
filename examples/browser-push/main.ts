import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { setInterval } from 'node:timers/promises';
import { Kafka, string, topic } from '@tidelog/client';

const page = `<!doctype html><title>Prices</title><h1>Prices</h1><pre id="log"></pre><script>
  const events = new EventSource('/events');
  events.onopen = () => log.prepend('(connected)\\n');
  events.onmessage = ({ lastEventId, data }) => log.prepend('offset ' + lastEventId + ': ' + data + '\\n');
</script>`;

const prices = topic('prices', { value: string });
await using kafka = new Kafka(process.env['KAFKA_BOOTSTRAP_SERVERS'] ?? 'localhost:9092');
await kafka.admin.createTopics({ prices: { partitions: 1 } }, { ifNotExists: true });

async function streamEvents(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const lastId = Number(request.headers['last-event-id']);
  const resume = (): void => {
    if (Number.isSafeInteger(lastId) && lastId >= 0) consumer.seek('prices', 0, lastId + 1);
  };
  // Each browser gets a consumer without a group, because it needs every record and keeps its own position.
  await using consumer = kafka.consumer({ topics: [prices], partitions: [0], onAssigned: resume });
  const disconnected = new AbortController();
  response.once('close', () => disconnected.abort());
  response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' }).write('retry: 500\n\n');
  let sent = 0;
  for await (const batch of consumer.batches({ signal: disconnected.signal })) {
    for (const { offset, value } of batch) {
      if (!response.write(`id: ${offset}\ndata: ${value}\n\n`)) await once(response, 'drain', disconnected);
      if (++sent === 5) return;
    }
  }
}

const port = Number(process.env['PORT'] ?? 3000);
createServer((request, response) => {
  if (request.url === '/events') {
    streamEvents(request, response).then(
      () => response.end(),
      () => response.destroy(),
    );
  } else {
    response.writeHead(200, { 'content-type': 'text/html' }).end(page);
  }
}).listen(port, '127.0.0.1', () => console.log(`Open http://127.0.0.1:${port}`));

const producer = kafka.producer();
for await (const _ of setInterval(200)) await producer.send(prices, { value: (100 + Math.random()).toFixed(2) });

import { json, Kafka, UnrecoverableError } from '@tidelog/client';

interface Email {
  readonly to: string;
}

await using kafka = new Kafka(process.env['KAFKA_BOOTSTRAP_SERVERS'] ?? 'localhost:9092');
const emails = kafka.queue('emails', { value: json<Email>(), attempts: 3, backoff: { baseMs: 100 } });

await emails.add({ to: 'alice@example.com' }, { id: 'welcome-alice', delayMs: 200 });
const { id, isDuplicate } = await emails.add({ to: 'alice@example.com' }, { id: 'welcome-alice' });
if (isDuplicate) console.log(`${id} is already in the queue`);

await emails.add({ to: 'alice@example.com' }, { id: 'reminder-alice', delayMs: 86_400_000 });
if ((await emails.cancel('reminder-alice')) === 'delayed') console.log('canceled the reminder');

await emails.addBulk([{ value: { to: 'bob@example.com' } }, { value: { to: 'carol' } }]);

// A real worker runs until its process is stopped. This one closes after three jobs have ended.
let ended = 0;
function onEnded(): void {
  if (++ended === 3) worker.stop();
}

const worker = emails.work(
  ({ value: { to }, attempt }) => {
    if (!to.includes('@')) throw new UnrecoverableError('invalid address');
    if (to.startsWith('bob') && attempt === 1) throw new Error('the mail server is busy');
    console.log(`sent to ${to} in attempt ${attempt}`);
  },
  { concurrency: 10, onCompleted: onEnded, onFailed: (_error, _job, { isDead }) => isDead && onEnded() },
);
await worker.closed;

for await (const { value, error } of emails.dead()) console.log(`dead job for ${value?.to}: ${error}`);

/** The features of the width benchmark whose work grows with the number of jobs, topics, groups, ACLs or subjects. */
import type { Kafka } from '@tidelog/client';
import { SchemaRegistry } from '@tidelog/schemas';
import type { Feature, Site } from './feature.ts';
import { checkCount, chunksOf, inParallel, names, orders, registeredSchemas } from './inputs.ts';

async function addJobs(kafka: Kafka, { size }: Site): Promise<void> {
  const queue = kafka.queue('jobs');
  const jobs = orders(size).map((value) => ({ value, attempts: 1 }));
  for (const chunk of chunksOf(jobs, 1000)) await queue.addBulk(chunk);
}

async function failJobs(kafka: Kafka, { size }: Site): Promise<void> {
  const done = Promise.withResolvers<void>();
  let left = size;
  const onFailed = (): void => (--left === 0 ? done.resolve() : undefined);
  const worker = kafka.queue('jobs').work(() => Promise.reject(new Error('refused')), { concurrency: 200, onFailed });
  await done.promise;
  await worker.close();
}

async function countDeadJobs(kafka: Kafka, { size }: Site): Promise<void> {
  checkCount((await Array.fromAsync(kafka.queue('jobs').dead(), ({ id }) => id)).length, size);
}

const queues: Feature = {
  name: 'queues',
  size: 10_000,
  steps: [
    { name: 'addBulk', run: addJobs },
    { command: 'queues jobs jobs --state waiting --contains absent' },
    { name: 'work, with every job failing', run: failJobs },
    { name: 'dead', run: countDeadJobs },
    { route: 'queues/jobs/jobs?state=dead' },
    { command: 'queues redrive jobs --contains pizza' },
    { command: 'queues redrive jobs --all' },
    { name: 'purge', run: (kafka) => kafka.queue('jobs').purge({ states: ['waiting'] }) },
  ],
};

function createTopics({ admin }: Kafka, { size }: Site): Promise<unknown> {
  const all = Object.fromEntries(names('topic', size).map((name) => [name, { partitions: 2 }]));
  return admin.createTopics(all, { timeoutMs: 120_000 });
}

async function sendToEach(kafka: Kafka, { size }: Site): Promise<void> {
  await using producer = kafka.producer();
  await Promise.all(names('topic', size).map((name) => producer.send(name, { partition: 0, value: name })));
}

function commitForEach({ admin }: Kafka, { size }: Site): Promise<void> {
  return inParallel(names('topic', size), (name) => admin.alterConsumerGroupOffsets(name, { [name]: { 0: 0, 1: 0 } }));
}

const topics: Feature = {
  name: 'topics and groups',
  size: 200,
  steps: [
    { name: 'createTopics', run: createTopics },
    { name: 'send to each topic', run: sendToEach },
    { name: 'commit for each group', run: commitForEach },
    { command: 'topics list' },
    { command: 'topics describe' },
    { command: 'configs describe --entity-type topics' },
    { command: 'groups list' },
    { command: 'groups describe --all-groups' },
    { command: 'disks list' },
    { command: 'doctor' },
    ...['cluster', 'topics', 'groups', 'findings', 'log-dirs', 'rebalance/plan'].map((route) => ({ route })),
  ],
};

function createAcls({ admin }: Kafka, { size }: Site): Promise<unknown> {
  return admin.createAcls(
    names('User:service', size).map((principal, index) => ({
      principal,
      operation: 'READ',
      resourceType: 'TOPIC',
      resourceName: `team-${index % 500}.`,
      patternType: 'PREFIXED',
    })),
  );
}

const acls: Feature = {
  name: 'ACLs',
  size: 1000,
  steps: [{ name: 'createAcls', run: createAcls }, { command: 'security acls list' }, { route: 'acls' }],
};

function registerSubjects(_: Kafka, { registryUrl, size }: Site): Promise<void> {
  const registry = new SchemaRegistry(registryUrl);
  return inParallel(names('Order', size), (name) => {
    const schema = registeredSchemas.AVRO.replace('Order', name.replace('-', ''));
    return registry.register(name, { schemaType: 'AVRO', schema });
  });
}

const subjects: Feature = {
  name: 'subjects',
  size: 200,
  steps: [{ name: 'register', run: registerSubjects }, { command: 'schemas list' }, { route: 'subjects' }],
};

export const objectFeatures: readonly Feature[] = [queues, topics, acls, subjects];

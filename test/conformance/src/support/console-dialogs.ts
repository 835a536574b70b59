/** Every form of the web console that changes something, with a concurrent change that concerns it. */
import { Chunks } from '@tidelog/base';
import { routeTo, UnrecoverableError, type Kafka } from '@tidelog/client';
import { buildBatch, Produce } from '@tidelog/protocol';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';
import { patiently } from './console.ts';

export interface DialogContext {
  readonly kafka: Kafka;
  /** Sends a request to the admin API, as another operator would. */
  readonly api: (method: string, path: string, body?: object) => Promise<unknown>;
  /** A name that no other resource has. */
  readonly name: string;
}

export interface Dialog {
  readonly path: string;
  /** The button that opens the form. */
  readonly open: string | RegExp;
  readonly fields?: Readonly<Record<string, string>>;
  /** Further steps before the confirmation. */
  readonly prepare?: (page: Page) => Promise<unknown>;
  readonly confirm: string | RegExp;
  /** Reads the state that the form changes. */
  readonly read: () => Promise<unknown>;
  readonly interfere: () => Promise<unknown>;
  /** The error after `interfere`. Without it, the confirmation succeeds and must leave the state as it is. */
  readonly error?: string;
}

type SetUp = (context: DialogContext) => Promise<Dialog>;

const changed = 'has changed since it was shown';
const recreated = 'was deleted and created again';
const click = (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();

async function topicWithRecords({ kafka, name }: DialogContext) {
  const { admin } = kafka;
  const create = async (): Promise<void> => {
    await admin.createTopics({ [name]: { assignment: [[1]] } });
    await using producer = kafka.producer();
    await producer.send(name, [{ value: 'a' }, { value: 'b' }, { value: 'c' }]);
  };
  await create();
  const offsets = () =>
    Promise.all((['earliest', 'latest'] as const).map((spec) => admin.listOffsets({ [name]: { 0: spec } })));
  const read = async () => (await admin.listTopics()).includes(name) && (await offsets());
  return { read, interfere: () => admin.deleteTopics([name]).then(create), error: recreated };
}

const topicDialogs: Readonly<Record<string, SetUp>> = {
  'new topic': async ({ kafka: { admin }, name }) => ({
    path: 'topics',
    open: 'New topic',
    fields: { Name: name, Retention: '3 days' },
    confirm: 'Create',
    read: () => admin.listTopics(),
    interfere: () => admin.createTopics({ [name]: {} }),
    error: 'already exists',
  }),
  'produce record': async (context) => ({
    ...(await topicWithRecords(context)),
    path: `topics/${context.name}`,
    open: 'Produce record',
    confirm: 'Produce',
  }),
  resend: async (context) => ({
    ...(await topicWithRecords(context)),
    path: `topics/${context.name}`,
    open: 'Record 0@0',
    prepare: (page) => click(page, 'Resend'),
    confirm: 'Resend',
  }),
  replay: async (context) => {
    const source = `${context.name}.source`;
    await topicWithRecords({ ...context, name: source });
    const target = await topicWithRecords(context);
    return {
      ...target,
      path: `topics/${source}`,
      open: 'Replay all',
      fields: { 'Target topic': context.name },
      confirm: /^Replay 3|^Continue/,
    };
  },
  'empty topic': async (context) => ({
    ...(await topicWithRecords(context)),
    path: `topics/${context.name}/settings`,
    open: 'Empty topic',
    fields: { 'Type the name': context.name },
    confirm: 'Empty topic',
  }),
  'delete topic': async (context) => ({
    ...(await topicWithRecords(context)),
    path: `topics/${context.name}/settings`,
    open: 'Delete topic',
    fields: { 'Type the name': context.name },
    confirm: 'Delete topic',
  }),
  'add partitions': async (context) => {
    const { kafka, name, api } = context;
    await topicWithRecords(context);
    return {
      path: `topics/${name}/partitions`,
      open: 'Add partitions',
      fields: { 'Total partitions': '3' },
      confirm: 'Add',
      read: async () => ((await api('GET', `/topics/${name}`)) as { partitions: number }).partitions,
      interfere: () => kafka.admin.createPartitions({ [name]: 2 }),
      error: changed,
    };
  },
  'topic setting': async (context) => {
    const { admin } = context.kafka;
    const resource = { topic: context.name };
    await topicWithRecords(context);
    return {
      path: `topics/${context.name}/settings`,
      open: /^retention.ms/,
      fields: { 'retention.ms': '30 days' },
      confirm: 'Save',
      read: async () => (await admin.describeConfig(resource))['retention.ms']?.value,
      interfere: () => admin.alterConfig(resource, { 'retention.ms': -1 }),
      error: changed,
    };
  },
  'register schema': async ({ api, name }) => {
    const register = (schema: string) => api('POST', `/subjects/${name}/versions`, { schemaType: 'AVRO', schema });
    await register('"int"');
    return {
      path: `schemas/${name}`,
      open: 'New version',
      prepare: (page) =>
        page
          .getByRole('textbox', { name: 'Schema' })
          .fill('"double"')
          .then(() => click(page, 'Check compatibility')),
      confirm: 'Register',
      read: () => api('GET', `/subjects/${name}`),
      interfere: () => register('"long"'),
      error: changed,
    };
  },
};

async function groupWithOffset(context: DialogContext) {
  const { kafka, name } = context;
  await topicWithRecords(context);
  const commit = (offset: number) => kafka.admin.alterConsumerGroupOffsets(name, { [name]: { 0: offset } });
  await commit(0);
  return {
    path: `groups/${name}`,
    read: () => kafka.admin.committedOffsets(name),
    interfere: () => commit(1),
    error: changed,
  };
}

const groupDialogs: Readonly<Record<string, SetUp>> = {
  'reset offsets': async (context) => ({
    ...(await groupWithOffset(context)),
    open: 'Reset offsets',
    prepare: async (page) => {
      await page.getByLabel('Reset to').selectOption('shift');
      await page.getByLabel('Records (negative').fill('1');
      await click(page, 'Preview');
    },
    confirm: 'Reset offsets of 1 partition',
  }),
  'delete offsets': async (context) => ({
    ...(await groupWithOffset(context)),
    open: 'Delete offsets',
    prepare: (page) => page.getByRole('dialog').getByLabel('Topic').selectOption(context.name),
    confirm: 'Delete offsets',
  }),
  'delete group': async (context) => ({
    ...(await groupWithOffset(context)),
    open: 'Delete group',
    fields: { 'Type the name': context.name },
    confirm: 'Delete group',
  }),
  'abort transaction': async ({ kafka, name }) => {
    await kafka.admin.createTopics({ [name]: {} });
    const producer = kafka.producer({ transactionalId: name, transactionTimeoutMs: 600_000 });
    const begin = async (): Promise<() => Promise<void>> => {
      const started = Promise.withResolvers<void>();
      const ending = Promise.withResolvers<void>();
      const ended = producer.transaction((one) =>
        one
          .send(name, { value: 'x' })
          .then(() => started.resolve())
          .then(() => ending.promise),
      );
      // The transactions that the test leaves open fail when the client closes.
      ended.catch(started.reject);
      await started.promise;
      return () => (ending.resolve(), ended);
    };
    const commit = await begin();
    return {
      path: 'transactions',
      open: `Abort transaction ${name}`,
      confirm: 'Abort transaction',
      read: async () => (await kafka.admin.describeTransactions([name]))[name]?.producerEpoch,
      interfere: () => commit().then(begin),
      error: 'This transaction has ended',
    };
  },
  'abort hanging transaction': async ({ kafka, api, name }) => {
    await kafka.admin.createTopics({ [name]: {} });
    const records = [{ key: null, value: Buffer.from('lost'), timestamp: Date.now() }];
    const batch = buildBatch({ producerId: 4711, producerEpoch: 3, baseSequence: 0, isTransactional: true, records });
    const topicData = [{ name, partitionData: [{ index: 0, records: Chunks.of(batch) }] }];
    const request = { transactionalId: 'gone', acks: -1, timeoutMs: patiently.timeout, topicData };
    await kafka.cluster.request(routeTo.leader(name, 0), Produce, request, { maxVersion: 11 });
    return {
      path: 'transactions',
      open: `Abort the hanging transaction in ${name}-0`,
      confirm: 'Abort transaction',
      read: () => kafka.admin.listOffsets({ [name]: { 0: 'latest' } }),
      interfere: () => api('POST', '/hanging-transactions/abort', { topic: name, partition: 0, firstOffset: 0 }),
      error: 'No hanging transaction starts',
    };
  },
};

/** Creates a queue with the dead job `j`, the delayed job `later` and the schedule `s`. */
async function queueWithJobs({ kafka, name }: DialogContext, tab: string) {
  const queue = kafka.queue(name);
  const addDead = async (id: string): Promise<void> => {
    await queue.add({}, { id });
    await using _ = queue.work(() => Promise.reject(new UnrecoverableError('bounced')), { onFailed: () => undefined });
    await expect.poll(async () => (await queue.get(id))?.state, patiently).toBe('dead');
  };
  await addDead('j');
  const addDelayed = (id: string) => queue.add({}, { id, delayMs: 3_600_000, replace: true });
  await addDelayed('later');
  const schedule = (id: string, cron: string) => queue.schedule(id, {}, { cron });
  await schedule('s', '0 9 29 2 *');
  const read = async () => {
    if (!(await kafka.listQueues()).includes(name)) return undefined;
    const { waiting, delayed, dead, isPaused, limits, retention } = (await queue.describe()) ?? {};
    return [waiting, delayed, dead, isPaused, limits, retention, await queue.listSchedules()];
  };
  const recreate = () => queue.delete().then(() => addDelayed('later'));
  return {
    queue,
    addDead,
    addDelayed,
    schedule,
    recreate,
    base: { path: `queues/${name}/${tab}`, read, error: changed },
  };
}

type QueueFixture = Awaited<ReturnType<typeof queueWithJobs>>;

const inQueue =
  (tab: string, describe: (fixture: QueueFixture, name: string) => Omit<Dialog, 'path' | 'read'>): SetUp =>
  async (context) => {
    const fixture = await queueWithJobs(context, tab);
    return { ...fixture.base, ...describe(fixture, context.name) };
  };

const replaced = 'was replaced by another job';

const queueDialogs: Readonly<Record<string, SetUp>> = {
  'new job': inQueue('waiting', ({ recreate }) => ({
    open: 'New job',
    confirm: 'Add job',
    interfere: recreate,
    error: recreated,
  })),
  'copy job': inQueue('dead', ({ addDead }) => ({
    open: 'Copy to new job',
    fields: { 'Custom ID': 'copy' },
    confirm: 'Add job',
    interfere: () => addDead('copy'),
    error: 'Job copy already exists',
  })),
  'retry job': inQueue('dead', ({ addDead }) => ({
    open: 'Retry job j',
    confirm: 'Retry job',
    interfere: () => addDead('j'),
    error: replaced,
  })),
  'retry all': inQueue('dead', ({ addDead }) => ({
    open: 'Retry all',
    confirm: /^Retry 1|^Continue/,
    interfere: () => addDead('j'),
    error: 'Retried 0 of 1 job. Skipped 1',
  })),
  'remove job': inQueue('dead', ({ addDelayed }) => ({
    open: 'Remove job j',
    confirm: 'Remove job',
    interfere: () => addDelayed('j'),
    error: replaced,
  })),
  'reschedule job': inQueue('delayed', ({ queue }) => ({
    open: 'Reschedule job later',
    confirm: 'Reschedule',
    interfere: () => queue.reschedule('later', { delayMs: 7_200_000 }),
  })),
  purge: inQueue('dead', ({ addDead }) => ({
    open: 'Purge the dead jobs',
    confirm: 'Remove 1 job',
    interfere: () => addDead('other'),
  })),
  'job retention': inQueue('dead', ({ queue }) => ({
    open: 'Retention',
    fields: { 'Jobs to keep': '50' },
    confirm: 'Save retention',
    interfere: () => queue.setRetention('dead', { count: 7 }),
  })),
  pause: inQueue('waiting', ({ queue }) => ({ open: 'Pause', confirm: 'Pause queue', interfere: () => queue.pause() })),
  limits: inQueue('waiting', ({ queue }) => ({
    open: 'Limits',
    fields: { 'Active jobs': '2' },
    confirm: 'Save limits',
    interfere: () => queue.setLimits({ rate: { max: 1, perMs: 1000 } }),
  })),
  'new schedule': inQueue('schedules', ({ schedule }) => ({
    open: 'New schedule',
    fields: { 'Schedule ID': 'n', 'Or an interval': '90 min' },
    confirm: 'Save schedule',
    interfere: () => schedule('n', '0 8 29 2 *'),
    error: 'Schedule n already exists',
  })),
  'edit schedule': inQueue('schedules', ({ schedule }) => ({
    open: 'Edit schedule s',
    fields: { Cron: '0 7 29 2 *' },
    confirm: 'Save schedule',
    interfere: () => schedule('s', '0 8 29 2 *'),
  })),
  'remove schedule': inQueue('schedules', ({ schedule }) => ({
    open: 'Remove schedule s',
    confirm: 'Remove schedule',
    interfere: () => schedule('s', '0 8 29 2 *'),
  })),
  'delete queue': inQueue('waiting', ({ recreate }, name) => ({
    open: 'Delete queue',
    fields: { 'Type the name': name },
    confirm: 'Delete queue',
    interfere: recreate,
    error: recreated,
  })),
};

function aclOf({ kafka: { admin }, name }: DialogContext) {
  const acl = { principal: `User:${name}`, operation: 'READ', resourceType: 'TOPIC', resourceName: name } as const;
  return { admin, acl, path: 'security', read: () => admin.describeAcls({ principal: acl.principal }) };
}

function userOf({ kafka: { admin }, name }: DialogContext) {
  const set = (iterations: number) => admin.alterUserScramCredentials({ [name]: { password: 'other', iterations } });
  const read = async () => (await admin.describeUserScramCredentials()).find(({ user }) => user === name);
  return { set, base: { path: 'security/users', read, interfere: () => set(8192), error: changed } };
}

function quotaOf({ kafka: { admin }, name }: DialogContext) {
  const set = (rate: number) => admin.alterClientQuotas({ user: name }, { producer_byte_rate: rate });
  return {
    set,
    base: {
      path: 'security/quotas',
      read: () => admin.describeClientQuotas({ user: name }),
      interfere: () => set(2000),
      error: changed,
    },
  };
}

const securityDialogs: Readonly<Record<string, SetUp>> = {
  'new ACL': async (context) => {
    const { admin, acl, ...base } = aclOf(context);
    const prepare = (page: Page) => page.getByRole('checkbox', { name: 'Read' }).check();
    const fields = { Principal: context.name, 'Resource name': context.name };
    return { ...base, open: 'New ACL', fields, prepare, confirm: 'Create', interfere: () => admin.createAcls([acl]) };
  },
  'delete ACLs': async (context) => {
    const { admin, acl, ...base } = aclOf(context);
    await admin.createAcls([acl]);
    // The deletion must spare an operation that the dialog has not shown.
    const interfere = () => admin.deleteAcls(acl).then(() => admin.createAcls([{ ...acl, operation: 'WRITE' }]));
    return { ...base, open: `Delete ACLs of ${acl.principal} on ${context.name}`, confirm: 'Delete 1 ACL', interfere };
  },
  'new user': async (context) => ({
    ...userOf(context).base,
    open: 'New user',
    fields: { 'User name': context.name, Password: 'pw' },
    confirm: 'Save',
    error: 'already exists',
  }),
  'change password': async (context) => {
    const { set, base } = userOf(context);
    await set(5000);
    return { ...base, open: `Change password of ${context.name}`, fields: { Password: 'pw' }, confirm: 'Save' };
  },
  'delete user': async (context) => {
    const { set, base } = userOf(context);
    await set(5000);
    return { ...base, open: `Delete user ${context.name}`, confirm: 'Delete user' };
  },
  'new quota': async (context) => ({
    ...quotaOf(context).base,
    open: 'New quota',
    fields: { User: context.name, Produce: '10MB' },
    confirm: 'Save',
    error: 'already exists',
  }),
  'edit quota': async (context) => {
    const { set, base } = quotaOf(context);
    await set(1000);
    return { ...base, open: `Edit the quotas of user ${context.name}`, fields: { Fetch: '1 MiB/s' }, confirm: 'Save' };
  },
  'delete quota': async (context) => {
    const { set, base } = quotaOf(context);
    await set(1000);
    return { ...base, open: `Delete the quotas of user ${context.name}`, confirm: 'Delete quotas' };
  },
};

async function movableTopic({ kafka: { admin }, name, api }: DialogContext) {
  await admin.createTopics({ [name]: { assignment: [[1]] } });
  const move = (replicas: number[] | null) => admin.alterPartitionReassignments({ [name]: { 0: replicas } });
  const read = async () =>
    ((await api('GET', `/topics/${name}`)) as { partitionList: { replicas: number[] }[] }).partitionList[0]?.replicas;
  return { move, base: { path: 'brokers/reassignments', read } };
}

/** These need a paused balancer, and a broker 3 that is down, so that a reassignment to it stays in progress. */
const brokerDialogs: Readonly<Record<string, SetUp>> = {
  reassign: async (context) => {
    const { move, base } = await movableTopic(context);
    const fields = { Topic: context.name, 'Target replicas': '1, 3' };
    return {
      ...base,
      open: 'Reassign partition',
      fields,
      confirm: 'Reassign',
      interfere: () => move([3, 1]),
      error: changed,
    };
  },
  'cancel reassignment': async (context) => {
    const { move, base } = await movableTopic(context);
    await move([3, 1]);
    return {
      ...base,
      open: `Cancel the reassignment of ${context.name}-0`,
      confirm: 'Cancel reassignment',
      interfere: () => move([1, 3]),
      error: changed,
    };
  },
  rebalance: async ({ kafka, api, name }) => {
    await api('DELETE', '/balancer/requests');
    return {
      path: 'brokers/reassignments',
      open: 'Rebalance brokers',
      confirm: 'Start rebalance',
      read: async () => ((await api('GET', '/balancer')) as { isRebalanceRequested: boolean }).isRebalanceRequested,
      interfere: () => kafka.admin.createTopics({ [name]: { assignment: Array.from({ length: 12 }, () => [1]) } }),
      error: changed,
    };
  },
  'cancel requests': async ({ api }) => {
    await api('POST', '/rebalance');
    return {
      path: 'brokers',
      open: "Cancel the balancer's requests",
      confirm: 'Cancel requests',
      read: async () => ((await api('GET', '/balancer')) as { isRebalanceRequested: boolean }).isRebalanceRequested,
      interfere: () => api('DELETE', '/balancer/requests'),
      error: changed,
    };
  },
  uncordon: async ({ kafka: { admin } }) => {
    const cordon = (dirs: string | null) => admin.alterConfig({ broker: 2 }, { 'cordoned.log.dirs': dirs });
    await cordon('*');
    const read = async () => (await admin.describeConfig({ broker: 2 }))['cordoned.log.dirs']?.value;
    return {
      path: 'brokers',
      open: 'Uncordon broker 2',
      confirm: 'Uncordon broker',
      read,
      interfere: () => cordon(null),
    };
  },
  'cluster setting': async ({ kafka: { admin } }) => {
    const key = 'log.cleaner.backoff.ms';
    await admin.alterConfig({ broker: null }, { [key]: 1000 });
    return {
      path: 'brokers/1',
      open: /^log.cleaner.backoff.ms/,
      fields: { [key]: '20s' },
      confirm: 'Save for all brokers',
      read: async () => (await admin.describeConfig({ broker: 2 }))[key]?.value,
      interfere: () => admin.alterConfig({ broker: null }, { [key]: 2000 }),
      error: changed,
    };
  },
};

export const dialogs = {
  oneBroker: { ...topicDialogs, ...groupDialogs, ...queueDialogs, ...securityDialogs },
  threeBrokers: brokerDialogs,
};

import { must, zeroUuid } from '@tidelog/base';
import { localLossKey } from '@tidelog/metadata';
import { AcceptLoss, ErrorCode, type RequestInputOf } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import { batchOf } from '../testing/records.ts';
import { VirtualBroker } from '../testing/virtual-broker.ts';
import type { BackupInspection, RemoteTier } from './remote-tier.ts';

type Fields = Partial<RequestInputOf<typeof AcceptLoss>>;
const hole = { from: 1, to: 2 };

/** The log has the offsets 0-2. By default, this broker leads and offset 1 is corrupt. */
async function setUp({ isCorrupt = true, leader = 1 } = {}) {
  const virtual = await VirtualBroker.start();
  const { standalone, world, broker } = virtual;
  const replica = await virtual.createTopic('t');
  await virtual.append(replica, 'a', 'b', 'c');
  await virtual.elect(replica, leader, [1]);
  const log = must(replica.log);
  const endOfSecondBatch = 2 * batchOf(['a']).byteLength;
  if (isCorrupt) world.disk.open(must(log.segments()[0]).path, 'write').write([Buffer.from('?')], endOfSecondBatch - 1);
  const salvage = vi.spyOn(standalone.store, 'salvage');
  const commits = vi.spyOn(standalone, 'onCommitLoss');
  const send = (fields: Fields = {}) =>
    standalone.request(AcceptLoss, { topic: 't', partition: 0, validateOnly: false, copies: [], ...fields });
  /** Resolves with undefined if the request keeps waiting. */
  const accept = (fields?: Fields) => Promise.race([send(fields), virtual.settle().then(() => undefined)]);
  const addBackup = (fields: Partial<BackupInspection>): void => {
    log.reconfigure({ ...log.config, remoteStorageEnable: true });
    const empty = {
      neededFrom: 0,
      endOffset: 0,
      lastEpoch: -1,
      lostObjects: [],
      download: undefined,
      async *read() {},
    };
    const tier: Partial<RemoteTier> = { inspect: () => Promise.resolve({ ...empty, ...fields }) };
    broker.replicas.setRemoteTier(tier as RemoteTier);
  };
  return { virtual, replica, log, salvage, commits, send, accept, addBackup };
}

test('a log is salvaged only after its loss is committed and the next leader epoch has begun', async () => {
  const { virtual, replica, log, salvage, commits, send } = await setUp();
  const response = send();
  await virtual.time.advance(100);
  expect(commits.mock.calls).toMatchObject([
    [{ directoryId: log.directoryId, objects: [{ ...hole, key: localLossKey }] }],
  ]);
  expect(salvage).not.toHaveBeenCalled();
  await virtual.elect(replica, 1);
  await virtual.time.advance(100);
  expect(salvage).toHaveBeenCalledOnce();
  expect(await response).toMatchObject({ errorCode: ErrorCode.NONE, repair: 'salvage', losses: [hole], lastEpoch: 0 });
});

test.each([
  [
    'NETWORK_EXCEPTION',
    (): number => {
      throw new Error('the connection was closed');
    },
  ],
  ['INELIGIBLE_REPLICA', (): number => ErrorCode.INELIGIBLE_REPLICA],
] as const)('a log is not salvaged if CommitLoss fails with %s', async (error, respond) => {
  const { virtual, replica, salvage, commits, send } = await setUp();
  commits.mockImplementation(respond);
  const response = send();
  await virtual.settle();
  await virtual.elect(replica, 1);
  await virtual.time.advance(100);
  expect([(await response).errorCode, salvage.mock.calls.length]).toEqual([ErrorCode[error], 0]);
});

test.each([
  { leader: 1, isCorrupt: true, takesOver: false, repair: 'salvage' },
  { leader: -1, isCorrupt: true, takesOver: false, repair: 'salvage' },
  { leader: 2, isCorrupt: true, takesOver: false, repair: '' },
  { leader: 2, isCorrupt: true, takesOver: true, repair: 'salvage' },
  { leader: 1, isCorrupt: false, takesOver: true, repair: '' },
])(
  'only a corrupt log that may lead needs a repair, and validateOnly commits none: %j',
  async ({ takesOver, repair, ...state }) => {
    const { commits, accept } = await setUp(state);
    expect(await accept({ takesOver, validateOnly: repair !== '' })).toMatchObject({
      errorCode: ErrorCode.NONE,
      repair,
    });
    expect(commits).not.toHaveBeenCalled();
  },
);

test.each([
  [0, 1, 'NONE'],
  [1, 2, 'INVALID_REQUEST'],
  [2, 3, 'NONE'],
] as const)('if another replica has [%i, %i), accepting the loss of offset 1 returns %s', async (from, to, error) => {
  const { accept } = await setUp();
  expect((await accept({ validateOnly: true, copies: [{ brokerId: 2, from, to }] }))?.errorCode).toBe(ErrorCode[error]);
});

test('a partition without a log is rejected', async () => {
  const { accept } = await setUp();
  expect((await accept({ partition: 9 }))?.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
});

test.each([
  { download: 'stop', isCorrupt: false, repair: 'salvage' },
  { download: 'restart', isCorrupt: true, repair: '' },
] as const)('a log is salvaged only if no download can repair it: %j', async ({ download, isCorrupt, repair }) => {
  const { accept, addBackup } = await setUp({ isCorrupt });
  addBackup({ download });
  expect(await accept({ validateOnly: true })).toMatchObject({ errorCode: ErrorCode.NONE, repair });
});

test.each([
  { to: 3, isAccepted: false, leader: 1, isSkipped: false },
  { to: 4, isAccepted: false, leader: 1, isSkipped: true },
  { to: 4, isAccepted: true, leader: 1, isSkipped: false },
  { to: 4, isAccepted: false, leader: -1, isSkipped: false },
])(
  'the leader skips a lost object once, unless it can upload the records again: %j',
  async ({ leader, isSkipped, ...lost }) => {
    const { replica, commits, accept, addBackup } = await setUp({ isCorrupt: false, leader });
    const lostObjects = [{ ...lost, from: 0, key: 'segment', topicId: replica.topicId, partition: 0 }];
    addBackup({ lostObjects });
    await accept();
    expect(commits.mock.calls).toMatchObject(isSkipped ? [[{ directoryId: zeroUuid, objects: lostObjects }]] : []);
  },
);

test('a salvage reports only the lost objects that overlap a hole of the log', async () => {
  const { replica, accept, addBackup } = await setUp();
  const object = { key: 'segment', topicId: replica.topicId, partition: 0, isAccepted: false };
  addBackup({
    lostObjects: [
      { ...object, from: 0, to: 1 },
      { ...object, from: 1, to: 3 },
    ],
  });
  expect(await accept({ validateOnly: true })).toMatchObject({ losses: [{ from: 1, to: 3 }, hole] });
});

test('corrupt records that the backup has are not lost', async () => {
  const { accept, addBackup } = await setUp();
  addBackup({ neededFrom: 2, endOffset: 2, lastEpoch: 0 });
  expect(await accept({ validateOnly: true })).toMatchObject({ repair: 'salvage', losses: [] });
});

import { apis, ErrorCode, Heartbeat, Metadata, type Fields } from '@tidelog/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { bind, handler } from '../handlers/handler.ts';
import { startListener, until, type RawClient } from '../testing/wire.ts';
import { Rejections, structListsOf } from './rejections.ts';

/** Returns one response for each error code field at any depth, with a retriable error in only that field. */
function failedResponses(fields: Fields): object[] {
  return Object.entries(fields).flatMap(([name, { element }]): object[] => {
    if (element?.fields !== undefined) return failedResponses(element.fields).map((item) => ({ [name]: [item] }));
    // topicConfigErrorCode only reports that the client may not read the configuration of its new topic.
    const isErrorCode = /errorCode$/i.test(name) && name !== 'topicConfigErrorCode';
    return isErrorCode ? [{ [name]: ErrorCode.NOT_COORDINATOR }] : [];
  });
}

test('the listener finds a retriable error in the response of every API', () => {
  expect.hasAssertions();
  for (const api of apis) {
    const { fields } = api.response.declaration;
    for (const response of failedResponses(fields)) {
      const rejections = new Rejections(api.name, {});
      rejections.search(response, structListsOf(fields));
      expect(rejections.hasRetriableError, `${api.name} ${JSON.stringify(response)}`).toBe(true);
    }
  }
});

test.each([false, true])(
  'a withdrawn broker disconnects only the clients that it cannot serve (large: %s)',
  async (large) => {
    const heartbeat = handler(
      Heartbeat,
      [0, 0],
      (_: undefined, { groupId }, context) => {
        if (groupId === 'node') context.exemptFromQuotas();
        return { errorCode: groupId === 'served' ? ErrorCode.NONE : ErrorCode.NOT_COORDINATOR };
      },
      { large },
    );
    const metadata = handler(Metadata, [1, 1], () => ({ brokers: [], controllerId: 0, topics: [] }), { large });
    const handlers = [bind(heartbeat, undefined), bind(metadata, undefined)];
    let isWithdrawn = false;
    const { connect, listener } = await startListener({ handlers, isWithdrawn: () => isWithdrawn });
    onTestFinished(() => listener.stop());
    const send = async (groupId: string): Promise<RawClient> => {
      const client = connect();
      client.heartbeat(groupId);
      await until(() => client.frames.length === 1, 'the response');
      return client;
    };

    const earlier = await send('moved');
    isWithdrawn = true;
    const kept = [earlier, await send('served'), await send('node')];
    const retrying = await send('moved');
    const admin = connect();
    admin.metadata(0, 1);
    admin.heartbeat('served', 2);

    await until(() => retrying.closed && admin.closed, 'the connections to close');
    expect(admin.correlationIds).toEqual([1, 2]);
    expect(kept.map(({ ended }) => ended)).toEqual([false, false, false]);
  },
);

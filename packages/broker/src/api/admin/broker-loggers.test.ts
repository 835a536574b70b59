import { silentLogger, type Logger } from '@tidelog/base';
import { bind, handler, type BoundHandler, type RequestContext } from '@tidelog/net';
import { ErrorCode, IncrementalAlterConfigs, type RequestOf, type ResponseOf } from '@tidelog/protocol';
import { allowAll } from '@tidelog/security';
import { expect, test } from 'vitest';
import { describeLoggers, withLoggers } from './broker-loggers.ts';

type Request = RequestOf<typeof IncrementalAlterConfigs>;

/** A fake for the forwarding handler that accepts every resource. */
const others: BoundHandler = bind(
  handler(IncrementalAlterConfigs, [0, 1], (_: undefined, { resources }) => ({
    throttleTimeMs: 0,
    responses: resources.map(({ resourceType, resourceName }) => {
      return { errorCode: ErrorCode.NONE, errorMessage: 'by the controller', resourceType, resourceName };
    }),
  })),
  undefined,
);

async function alter(logger: Logger, value: string, { name = 'root', broker = '1', validateOnly = false } = {}) {
  const handlers = withLoggers({ nodeId: 1, logger, authorizer: allowAll }, others);
  const logLevel = { resourceType: 8, resourceName: broker, configs: [{ name, value, configOperation: 0 }] };
  const topic = { resourceType: 2, resourceName: 'orders', configs: [] };
  const request: Request = { resources: [logLevel, topic], validateOnly };
  const response = (await handlers.handle(request as never, {} as RequestContext)) as ResponseOf<
    typeof IncrementalAlterConfigs
  >;
  expect(response.responses[1]).toMatchObject({ resourceName: 'orders', errorMessage: 'by the controller' });
  return response.responses[0];
}

const levelOf = (logger: Logger): unknown => {
  const configs = describeLoggers({ nodeId: 1, logger, authorizer: allowAll }, '1');
  return configs instanceof Map ? configs.get('root')?.value : undefined;
};

test('the root log level can be described and altered, and validateOnly leaves it unchanged', async () => {
  const logger: Logger = { ...silentLogger, level: 'info' };
  expect(levelOf(logger)).toBe('INFO');
  expect(await alter(logger, 'TRACE', { validateOnly: true })).toMatchObject({ errorCode: ErrorCode.NONE });
  expect(levelOf(logger)).toBe('INFO');
  expect(await alter(logger, 'TRACE')).toMatchObject({ errorCode: ErrorCode.NONE });
  expect(levelOf(logger)).toBe('DEBUG');
});

test('unknown loggers, unknown levels and the loggers of another broker are rejected', async () => {
  const logger: Logger = { ...silentLogger, level: 'info' };
  expect((await alter(logger, 'INFO', { name: 'kafka.server' }))?.errorMessage).toContain('Unknown logger kafka');
  expect((await alter(logger, 'LOUD'))?.errorMessage).toContain('Invalid log level LOUD');
  expect((await alter(logger, 'toString'))?.errorCode).toBe(ErrorCode.INVALID_CONFIG);
  expect((await alter(logger, 'DEBUG', { broker: '2' }))?.errorMessage).toContain('is for the loggers of broker 2');
  expect(logger.level).toBe('info');
});

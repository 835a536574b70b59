import { Kafka } from '@tidelog/client';
import { afterEach, expect, test, vi } from 'vitest';
import { FormattedNodes, runCommand } from '../../testing/formatted-nodes.ts';

afterEach(() => void vi.restoreAllMocks());

test('without a terminal, top prints one frame and exits', async () => {
  await using nodes = await FormattedNodes.create(1);
  await nodes.format(1, '--standalone');
  await nodes.start(1);
  await using kafka = new Kafka(nodes.brokerAddress(1));
  await kafka.producer().send('test', [{ value: 'one' }, { value: 'two' }]);
  const write = vi.spyOn(process.stdout, 'write').mockImplementation(() => true);
  await runCommand('debug', 'top', '--interval', '10', '--json', '--bootstrap-server', nodes.brokerAddress(1));
  const lines = write.mock.calls.map(([line]) => String(line));
  write.mockRestore();
  expect(lines).toHaveLength(1);
  expect(JSON.parse(lines[0] ?? '')).toMatchObject({ topics: [{ name: 'test', partitions: 1, end: 2 }], groups: [] });
});

import { expect, test } from 'vitest';
import { defaultRaftConfig } from '../raft-config.ts';
import { SimQuorum } from '../testing/sim-quorum.ts';

function staticQuorum(): { cluster: SimQuorum; warningsOf: (id: number) => string[] } {
  const lines: string[] = [];
  const trace = (line: string): void => void lines.push(line);
  const shape = { seed: 1, members: 3, voters: 3, isStatic: true };
  const cluster = new SimQuorum({ ...shape, config: defaultRaftConfig, invariants: [], trace });
  const warningsOf = (id: number): string[] =>
    lines.filter((line) => line.includes(` ${id}: log: the metadata quorum`));
  return { cluster, warningsOf };
}

test('an empty voter names the voter that it waits for and the override, after 5 seconds and then every 30', () => {
  const { cluster, warningsOf } = staticQuorum();
  for (const id of [1, 2]) cluster.start(id);
  cluster.runUntil(4900);
  expect(warningsOf(1)).toEqual([]);
  cluster.runUntil(40_000);
  expect(warningsOf(1)).toHaveLength(2);
  expect(warningsOf(1)[0]).toMatch(/voter 2 at n2:9093 is reachable; voter 3 at n3:9093 is unreachable \(rejected\)/);
  expect(warningsOf(1)[0]).toContain('controller.quorum.majority.bootstrap.enable=true');
});

test('a voter does not warn while it has a leader, and names its peers once the majority is down', () => {
  const { cluster, warningsOf } = staticQuorum();
  for (const id of [1, 2, 3]) cluster.start(id);
  cluster.runUntil(10_000);
  expect([1, 2, 3].flatMap(warningsOf)).toEqual([]);
  for (const id of [1, 2]) cluster.crash(id);
  cluster.runUntil(20_000);
  expect(warningsOf(3)).toEqual([expect.stringMatching(/voter 1 .* is unreachable.*voter 2 .* must be running/)]);
});

test('all voters point to "tidelog cluster quorum recover" after a majority has lost its disks', () => {
  const { cluster, warningsOf } = staticQuorum();
  for (const id of [1, 2, 3]) cluster.start(id);
  cluster.runUntil(200);
  for (const id of [1, 2, 3]) cluster.crash(id);
  for (const member of cluster.members.slice(1)) member.replaceDisk(member.key.directoryId);
  for (const id of [1, 2, 3]) cluster.start(id);
  cluster.runUntil(10_000);
  expect(warningsOf(1)[0]).toContain('voter 2 at n2:9093 has a new disk');
  for (const id of [1, 2, 3]) expect(warningsOf(id)[0]).toContain('run "tidelog cluster quorum recover"');
});

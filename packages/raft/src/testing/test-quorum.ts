/** A test quorum of RaftNodes with in-memory disks, connected by a DirectTransport. */
import { NodeTimers, SeededRandom } from '@tidelog/core';
import type { QuorumSource } from '../raft-options.ts';
import { DirectTransport, memoryWorld, openNode, Recorder, type Fixture, type FixtureOptions } from './node-fixture.ts';

const opened: Member[] = [];

/** Closes all members that are still open. Call it after each test. */
export async function closeMembers(): Promise<void> {
  await Promise.all(opened.splice(0).map((member) => member.fixture.close()));
}

export interface Member {
  readonly id: number;
  readonly world: ReturnType<typeof memoryWorld>;
  fixture: Fixture;
  recorder: Recorder;
}

export const shortTimeouts = { electionTimeoutMs: 200, fetchTimeoutMs: 400, requestTimeoutMs: 400 };
/** These timeouts exceed the test timeout, so a passing test proves that a failover does not wait for them. */
export const longTimeouts = { ...shortTimeouts, fetchTimeoutMs: 60_000, requestTimeoutMs: 60_000 };
export const dirId = (id: number): string => `${'A'.repeat(19)}B${id}A`;

export class Quorum {
  readonly transport = new DirectTransport();
  readonly members = new Map<number, Member>();
  readonly voters: QuorumSource;
  readonly config: Parameters<typeof openNode>[0]['config'];

  constructor(voters: QuorumSource, config: Parameters<typeof openNode>[0]['config'] = shortTimeouts) {
    this.voters = voters;
    this.config = config;
  }

  async open(id: number, world = memoryWorld(), more: Partial<FixtureOptions> = {}): Promise<Member> {
    const { transport, voters, config } = this;
    const options = { world, directory: '/a', nodeId: id, directoryId: dirId(id), voters, transport };
    const fixture = await openNode({ ...options, ...(config && { config }), ...more });
    transport.nodes.set(9090 + id, fixture.node);
    transport.unreachable.delete(9090 + id);
    const recorder = new Recorder();
    fixture.node.subscribe(recorder);
    const member = { id, world, fixture, recorder };
    this.members.set(id, member);
    opened.push(member);
    return member;
  }

  /** Simulates a crash: the member does not resign, and its unsynced data is lost. */
  kill(member: Member): void {
    this.transport.unreachable.add(9090 + member.id);
    this.members.delete(member.id);
    opened.splice(opened.indexOf(member), 1);
    member.world.disk.crash(new SeededRandom(member.id));
  }

  /** Shuts a member down gracefully and keeps its disk. */
  async stop(member: Member): Promise<void> {
    this.members.delete(member.id);
    opened.splice(opened.indexOf(member), 1);
    await member.fixture.close();
    this.transport.unreachable.add(9090 + member.id);
  }

  async leader(after = 0): Promise<Member & { epoch: number }> {
    for (;;) {
      for (const member of this.members.values()) {
        const last = member.recorder.leaders.at(-1);
        if (last?.isLeader === true && last.epoch > after) return { ...member, epoch: last.epoch };
      }
      await new Promise<void>((resolve) => new NodeTimers().after(2, resolve));
    }
  }

  async replicatedToAll(value: string): Promise<void> {
    const has = ({ recorder }: Member): Promise<void> => recorder.until(({ values }) => values.includes(value));
    await Promise.all([...this.members.values()].map(has));
  }
}

export function staticVoters(...ids: number[]): QuorumSource {
  return { kind: 'static', voters: ids.map((id) => ({ id, host: 'localhost', port: 9090 + id })) };
}

/** Runs consumer group members as child processes, using librdkafka, kafkajs, @platformatic/kafka or Java. */
import { spawn, type ChildProcess } from 'node:child_process';
import { resolve } from 'node:path';
import type { ToolName } from '@tidelog/harness';
import { java } from './java.ts';

const script = resolve(import.meta.dirname, 'group-member.ts');

interface Membership {
  readonly bootstrap: string;
  readonly group: string;
  readonly topic: string;
  /** Session timeout for the classic protocol. With KIP-848, the broker sets it. */
  readonly sessionMs: number;
  /** Assignor class for Java's classic consumer. Defaults to the client's own default. */
  readonly assignor?: string;
}

export interface GroupClient {
  readonly name: string;
  /** The third-party tools that the client needs. */
  readonly tools: readonly ToolName[];
  readonly command: (as: Membership) => readonly [string, ...string[]];
}

const javaConsumer =
  (protocol: 'classic' | 'consumer'): GroupClient['command'] =>
  ({ bootstrap, group, topic, sessionMs, assignor }) => {
    const session = protocol === 'classic' ? [`session.timeout.ms=${sessionMs}`] : [];
    if (assignor !== undefined) session.push(`partition.assignment.strategy=${assignor}`);
    const options = ['--bootstrap-server', bootstrap, '--topic', topic, '--group', group, '--from-beginning'];
    const properties = [`group.protocol=${protocol}`, 'auto.commit.interval.ms=500', ...session];
    const { program, args } = java(
      'org.apache.kafka.tools.consumer.ConsoleConsumer',
      ...options,
      ...properties.flatMap((property) => ['--command-property', property]),
    );
    return [program, ...args];
  };

const scripted =
  (client: string): GroupClient['command'] =>
  ({ bootstrap, group, topic, sessionMs }) => {
    const args = [client, bootstrap, group, topic, String(sessionMs)];
    return [process.execPath, '--conditions=source', script, ...args];
  };

export const groupClients: readonly GroupClient[] = [
  {
    name: 'kcat',
    tools: ['kcat'],
    command: ({ bootstrap, group, topic, sessionMs }) => {
      const settings = ['auto.offset.reset=earliest', `session.timeout.ms=${sessionMs}`, 'auto.commit.interval.ms=500'];
      return ['kcat', '-b', bootstrap, '-u', ...settings.flatMap((setting) => ['-X', setting]), '-G', group, topic];
    },
  },
  { name: 'kafkajs', tools: [], command: scripted('kafkajs') },
  { name: 'platformatic', tools: [], command: scripted('platformatic') },
  {
    name: 'java-classic',
    tools: ['kafka'],
    command: javaConsumer('classic'),
  },
  {
    name: 'java-consumer',
    tools: ['kafka'],
    command: javaConsumer('consumer'),
  },
];

/** A group member running as a child process. Collects the record values that it prints. */
export class MemberProcess {
  readonly values = new Set<string>();
  readonly ended: Promise<void>;
  readonly #child: ChildProcess;
  #isStopping = false;
  errors = '';

  constructor([program, ...args]: readonly [string, ...string[]]) {
    this.#child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    this.ended = new Promise((done) => void this.#child.once('close', () => done()));
    let rest = '';
    this.#child.stdout?.on('data', (chunk: Buffer) => {
      const lines = (rest + chunk.toString('utf8')).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) this.values.add(line);
    });
    this.#child.stderr?.on(
      'data',
      (chunk: Buffer) => (this.errors = (this.errors + chunk.toString('utf8')).slice(-1_000_000)),
    );
  }

  /** Parses kcat's log of cooperative rebalances. Returns the assigned and revoked partitions in order. */
  rebalances(): { readonly isRevoked: boolean; readonly partitions: readonly string[] }[] {
    return Array.from(this.errors.matchAll(/incremental (assignment|revoke) of \d+ .*?protocol\):(.*)/g), (found) => ({
      isRevoked: found[1] === 'revoke',
      partitions: Array.from((found[2] ?? '').matchAll(/\[(\d+)\]/g), ([, partition]) => partition ?? ''),
    }));
  }

  /** Returns the partitions that the member owns according to the rebalances that it has logged. */
  owned(): Set<string> {
    const owned = new Set<string>();
    for (const { isRevoked, partitions: changed } of this.rebalances()) {
      for (const partition of changed) {
        if (isRevoked) owned.delete(partition);
        else owned.add(partition);
      }
    }
    return owned;
  }

  /** Makes the member leave the group gracefully. */
  leave(): void {
    this.#isStopping = true;
    this.#child.kill('SIGTERM');
  }

  kill(): void {
    this.#isStopping = true;
    this.#child.kill('SIGKILL');
  }

  /** Throws with the member's error output if it exited unexpectedly. */
  assertRunning(): void {
    if (!this.#isStopping && this.#child.exitCode !== null)
      throw new Error(`a group member exited unexpectedly: ${this.errors}`);
  }
}

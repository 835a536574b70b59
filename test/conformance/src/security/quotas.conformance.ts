/** Tests setting and describing quotas with Apache Kafka's kafka-configs. */
import { describe, expect, inject, test } from 'vitest';
import { java } from '../support/java.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';

describe('quotas', requireTools('kafka'), () => {
  const configs = (...args: readonly string[]): Promise<string> =>
    runProgram(java('org.apache.kafka.tools.ConfigCommand', '--bootstrap-server', inject('bootstrap'), ...args));

  test('kafka-configs sets and describes quotas for users, clients and IPs', async () => {
    const entity = ['--entity-type', 'users', '--entity-name', 'quota-user', '--entity-type', 'clients'];
    const client = [...entity, '--entity-name', 'quota-client'];
    const rates = ['--add-config', 'producer_byte_rate=1048576,request_percentage=12.5'];
    await Promise.all([
      configs('--alter', ...client, ...rates),
      configs('--alter', '--ip', '192.0.2.7', '--add-config', 'connection_creation_rate=5'),
    ]);
    const [shown, ips] = await Promise.all([
      configs('--describe', ...client),
      configs('--describe', '--entity-type', 'ips'),
    ]);
    expect(shown).toContain("user-principal 'quota-user', client-id 'quota-client'");
    expect(shown).toContain('producer_byte_rate=1048576.0');
    expect(shown).toContain('request_percentage=12.5');
    expect(ips).toMatch(/'192\.0\.2\.7'.*connection_creation_rate=5\.0/);
  });
});

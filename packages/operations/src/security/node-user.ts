/** Protects the user as which the nodes authenticate to each other. */
import { KafkaError, type Cluster } from '@tidelog/client';
import { readReport } from '../health/examine.ts';

/**
 * A stored SCRAM credential takes precedence over the users file, but the nodes keep sending their configured password.
 * The check is skipped if the broker does not report its users, as for Apache Kafka.
 *
 * @throws {KafkaError} `POLICY_VIOLATION` if the change would lock the nodes out at their next connection.
 */
export async function checkNotNodeUser(cluster: Cluster, user: string, change: 'set' | 'delete'): Promise<void> {
  const { report } = await readReport(cluster);
  const found = report?.nodeUsers?.find(({ name }) => name === user);
  // Deleting a stored credential makes the one in the configuration apply again.
  if (found === undefined || (change === 'delete' && found.isConfigured)) return;
  const action = change === 'set' ? `set the password of ${user}` : `delete ${user}`;
  throw new KafkaError(
    'POLICY_VIOLATION',
    `Cannot ${action}: the nodes authenticate to each other as this user, and would be locked out. ` +
      'To rotate their password, switch them to a second user (docs/operate/security.md#rotating-the-nodes-password)',
  );
}

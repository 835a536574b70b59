/** TLS, SCRAM and ACLs for the nodes of a project in which `tidelog security certs dev` has run. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatProperties, type NodeSettings } from '@tidelog/config';

/** The credentials of the operator and the nodes. */
export const sasl = { mechanism: 'SCRAM-SHA-512', username: 'admin', password: 'admin-secret' } as const;

/** Writes the operator's credentials to admin.properties, and returns the settings of examples/secured-cluster. */
export function securitySettings(project: string): NodeSettings {
  const { mechanism, username, password } = sasl;
  const truststore = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': join(project, 'certs/ca.pem') };
  const module = 'org.apache.kafka.common.security.scram.ScramLoginModule';
  const client = {
    ...truststore,
    'security.protocol': 'SASL_SSL',
    'sasl.mechanism': mechanism,
    'sasl.jaas.config': `${module} required username="${username}" password="${password}";`,
  };
  writeFileSync(join(project, 'admin.properties'), formatProperties(client));
  writeFileSync(join(project, 'users'), `${username}=${password}\n`, { mode: 0o600 });
  return {
    ...truststore,
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': join(project, 'certs/node.pem'),
    'listener.security.protocol.map': 'SASL_SSL:SASL_SSL,CONTROLLER:SASL_SSL',
    'inter.broker.listener.name': 'SASL_SSL',
    'sasl.enabled.mechanisms': mechanism,
    'sasl.mechanism.inter.broker.protocol': mechanism,
    'sasl.mechanism.controller.protocol': mechanism,
    'sasl.users.file': join(project, 'users'),
    'sasl.node.user': username,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': `User:${username}`,
  };
}

/**
 * Keys of brokers that are Tidelog's own: Kafka has none for these.
 *
 * log.flush.before.ack is the default of the topic key flush.before.ack.
 */
import { boolean, list, long, password, string } from '../config-spec.ts';

export const tidelogConfigs = {
  'http.listeners': list(['http://0.0.0.0:8080'], {
    doc: 'Where metrics and health are served, http:// or https://; empty switches HTTP off.',
  }),
  'prometheus.names': list(['kafka'], {
    oneOf: ['kafka', 'kafka-exporter', 'kminion', 'kafka-lag-exporter'],
    doc: 'Whose names partitions, topics and groups have in /metrics. More than one: for dashboards of each.',
  }),
  'admin.listeners': list(['http://127.0.0.1:8090'], {
    doc: 'Where the console and the admin API are served, http:// or https://; empty switches them off.',
  }),
  'admin.token': password(null, {
    doc: 'Whoever sends it may use the console and the admin API. Without it they are for this machine only.',
  }),
  'admin.principal': string('User:admin', {
    doc: 'Who somebody is for the authorizer that sends admin.token. Without a token it is User:ANONYMOUS.',
  }),
  'log.flush.before.ack': boolean(false, {
    importance: 'high',
    update: 'cluster-wide',
    doc: 'Acknowledge a record only when it is on stable storage, not just in page caches.',
  }),
  'log.level': string('info', {
    oneOf: ['debug', 'info', 'warn', 'error'],
    importance: 'low',
    doc: 'The least severe lines that the process logs.',
  }),
  'replace.lost.replicas.after.ms': long(-1, {
    min: 1,
    or: [-1],
    doc: 'A broker that has been away for so long gets its replicas replaced by new ones on others; -1: never.',
  }),
  'log.min.free.space': list(['1%', '1073741824'], {
    validator: { kind: 'diskSpace' },
    importance: 'high',
    update: 'cluster-wide',
    doc: 'What stays free of a disk: bytes or a share, of several the least. Then producers are rejected.',
  }),
  'sasl.users.file': string(null, { doc: 'Users and their passwords, name=password a line, for PLAIN and SCRAM.' }),
  'sasl.node.user': string(null, { doc: 'The user of sasl.users.file as whom this node logs in at others.' }),
  'sasl.jaas.file': string(null, {
    doc: "A file of JAAS entries, such as Java's programs get by java.security.auth.login.config.",
  }),
  'storage.format.on.start': boolean(true, { doc: 'Format log directories that are empty at the first start.' }),
  'storage.cluster.id': string(null, { doc: 'The cluster id to format with; without it, one is made up.' }),
};

/**
 * General server settings (Kafka: ServerConfigs). `max.request.partition.size.limit` and the fetch limits bound the
 * cost of a single request.
 */
import { arrayMax, boolean, int, list, long, string } from '../config-spec.ts';

export const serverConfigs = {
  'authorizer.class.name': string('', {
    doc: 'Authorizer that enforces ACLs. If empty, all requests are allowed.',
  }),
  'background.threads': int(10, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Number of background threads. Ignored: Tidelog runs on a single event loop.',
  }),
  'broker.id': int(-1, { doc: 'Legacy name of node.id. If both are set, they must be equal.' }),
  'broker.rack': string(null, {
    doc: 'Rack of this broker, used for replica placement and for fetching from the closest replica.',
  }),
  'compression.gzip.level': int(-1, {
    min: 1,
    max: 9,
    or: [-1],
    update: 'cluster-wide',
    doc: 'Compression level used when the broker compresses with gzip.',
  }),
  'compression.lz4.level': int(9, {
    min: 1,
    max: 17,
    update: 'cluster-wide',
    doc: 'Compression level used when the broker compresses with lz4.',
  }),
  'compression.type': string('producer', {
    oneOf: ['uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer'],
    update: 'cluster-wide',
    doc: 'Compression codec of stored batches. The value "producer" keeps the codec that the producer used.',
  }),
  'compression.zstd.level': int(3, {
    min: -131_072,
    max: 22,
    update: 'cluster-wide',
    doc: 'Compression level used when the broker compresses with zstd.',
  }),
  'config.providers': list([], {
    doc: 'Config providers that resolve placeholders in the values of other settings.',
  }),
  'controlled.shutdown.enable': boolean(true, {
    doc: 'Whether a broker moves its partition leadership to other brokers before shutting down.',
  }),
  'delete.topic.enable': boolean(true, { doc: 'Whether topics can be deleted.' }),
  'early.start.listeners': list(null, {
    doc: 'Listeners that open before the node is ready. Ignored.',
  }),
  'fetch.max.bytes': int(57_671_680, {
    min: 1024,
    doc: 'Maximum number of bytes in a Fetch response, regardless of the limit in the request.',
  }),
  'max.incremental.fetch.session.cache.slots': int(1000, {
    min: 0,
    update: 'cluster-wide',
    doc: 'Maximum number of cached incremental fetch sessions.',
  }),
  'max.request.partition.size.limit': int(2000, {
    min: 1,
    doc: 'Maximum number of partitions in one DescribeTopicPartitions response.',
  }),
  'max.decompressed.message.bytes': int(arrayMax, {
    min: 1,
    max: arrayMax,
    update: 'cluster-wide',
    doc: 'Maximum decompressed size of a record. The default means max.message.bytes, within 32 to 64 MiB.',
  }),
  'message.max.bytes': int(1_048_588, {
    min: 0,
    update: 'cluster-wide',
    doc: 'Maximum size of a record batch, after compression.',
  }),
  'num.io.threads': int(8, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Number of request handler threads. Ignored: Tidelog runs on a single event loop.',
  }),
  'num.replica.alter.log.dirs.threads': int(null, {
    doc: 'Number of threads that move replicas between log directories. Ignored.',
  }),
  'request.timeout.ms': int(30_000, {
    doc: 'Timeout for requests from this node to other nodes.',
  }),
  'socket.connection.setup.timeout.max.ms': long(30_000, {
    doc: 'Maximum connection setup timeout after repeated failures. Ignored.',
  }),
  'socket.connection.setup.timeout.ms': long(10_000, { doc: 'Initial connection setup timeout. Ignored.' }),
  'unstable.api.versions.enable': boolean(false, {
    internal: true,
    doc: 'Whether unstable API versions are advertised.',
  }),
  'unstable.feature.versions.enable': boolean(false, {
    internal: true,
    doc: 'Whether unstable feature levels are allowed.',
  }),
};

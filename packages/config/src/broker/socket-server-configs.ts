/**
 * Settings for listeners and connection limits (Kafka: SocketServerConfigs). Thread counts are accepted but ignored,
 * because a broker runs on a single event loop.
 */
import { int, intMax, list, long, string } from '../config-spec.ts';

export const socketServerConfigs = {
  'advertised.listeners': list(null, {
    doc: 'Listener addresses advertised to clients, if they differ from listeners.',
  }),
  'connection.failed.authentication.delay.ms': int(100, {
    min: 0,
    doc: 'Delay before a connection that failed authentication is closed.',
  }),
  'connections.max.idle.ms': long(600_000, { doc: 'Time after which an idle connection is closed.' }),
  'listener.security.protocol.map': string(
    'SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT',
    { doc: 'Security protocol of each listener, as a list of NAME:PROTOCOL.' },
  ),
  listeners: list(['PLAINTEXT://:9092'], {
    doc: 'Addresses on which this node listens, as a list of NAME://host:port.',
  }),
  'max.connection.creation.rate': int(intMax, {
    min: 0,
    update: 'cluster-wide',
    doc: 'Maximum number of new connections accepted per second.',
  }),
  'max.connections': int(intMax, {
    min: 0,
    update: 'cluster-wide',
    doc: 'Maximum number of concurrent connections. If unset, it is derived from memory.limit.bytes.',
  }),
  'max.connections.per.ip': int(intMax, {
    min: 0,
    update: 'cluster-wide',
    doc: 'Maximum number of concurrent connections from one IP address.',
  }),
  'max.connections.per.ip.overrides': string('', {
    update: 'cluster-wide',
    doc: 'Connection limits for specific IP addresses, as a list of address:limit.',
  }),
  'num.network.threads': int(3, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Number of network threads. Ignored: Tidelog runs on a single event loop.',
  }),
  'queued.max.request.bytes': long(268_435_456, {
    doc: 'Total size of in-flight writes at which the broker stops reading large requests; -1 means no limit.',
  }),
  'queued.max.requests': int(500, {
    min: 1,
    doc: 'Number of in-flight requests at which the broker stops reading. Ignored.',
  }),
  'socket.listen.backlog.size': int(65_535, {
    min: 1,
    doc: "Number of connections that may wait to be accepted, up to the operating system's limit.",
  }),
  'socket.receive.buffer.bytes': int(102_400, {
    doc: "Socket buffer size. Ignored: the operating system's default is used.",
  }),
  'socket.request.max.bytes': int(104_857_600, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Maximum size of a request.',
  }),
  'socket.send.buffer.bytes': int(102_400, {
    doc: "Socket buffer size. Ignored: the operating system's default is used.",
  }),
};

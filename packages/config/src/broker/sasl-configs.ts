/**
 * Settings for SASL and delegation tokens (Kafka: BrokerSecurityConfigs, DelegationTokenManagerConfigs). Kerberos is
 * not supported; its settings are accepted but ignored.
 */
import { className, double, int, list, long, password, short, string } from '../config-spec.ts';

const kerberos = 'Ignored: Kerberos is not supported.';

export const saslConfigs = {
  'connections.max.reauth.ms': long(0, {
    doc: 'Time after which a SASL session must reauthenticate; 0 disables reauthentication.',
  }),
  'sasl.client.callback.handler.class': className(null, {
    doc: 'Java class that handles SASL client callbacks. Ignored.',
  }),
  'sasl.enabled.mechanisms': list(['GSSAPI'], {
    doc: 'SASL mechanisms that the broker accepts.',
  }),
  'sasl.jaas.config': password(null, {
    doc: 'Credentials in JAAS format, set per listener and mechanism.',
  }),
  'sasl.kerberos.kinit.cmd': string('/usr/bin/kinit', { update: 'per-broker', doc: kerberos }),
  'sasl.kerberos.min.time.before.relogin': long(60_000, { update: 'per-broker', doc: kerberos }),
  'sasl.kerberos.principal.to.local.rules': list(['DEFAULT'], { update: 'per-broker', doc: kerberos }),
  'sasl.kerberos.service.name': string(null, { update: 'per-broker', doc: kerberos }),
  'sasl.kerberos.ticket.renew.jitter': double(0.05, { update: 'per-broker', doc: kerberos }),
  'sasl.kerberos.ticket.renew.window.factor': double(0.8, { update: 'per-broker', doc: kerberos }),
  'sasl.login.callback.handler.class': className(null, { doc: 'Java class that handles JAAS callbacks. Ignored.' }),
  'sasl.login.class': className(null, { doc: 'Java class that obtains SASL credentials. Ignored.' }),
  'sasl.login.connect.timeout.ms': int(null, {
    doc: 'Timeout for connecting to the identity provider. Ignored.',
  }),
  'sasl.login.read.timeout.ms': int(null, {
    doc: 'Timeout for a response from the identity provider. Ignored.',
  }),
  'sasl.login.refresh.buffer.seconds': short(300, {
    update: 'per-broker',
    doc: 'How long before its expiry a credential is refreshed. Ignored.',
  }),
  'sasl.login.refresh.min.period.seconds': short(60, {
    update: 'per-broker',
    doc: 'Minimum time between two refreshes of a credential. Ignored.',
  }),
  'sasl.login.refresh.window.factor': double(0.8, {
    update: 'per-broker',
    doc: "Fraction of a credential's lifetime after which it is refreshed. Ignored.",
  }),
  'sasl.login.refresh.window.jitter': double(0.05, {
    update: 'per-broker',
    doc: 'Random jitter added to the credential refresh time. Ignored.',
  }),
  'sasl.login.retry.backoff.max.ms': long(10_000, {
    doc: 'Maximum backoff between requests to the identity provider. Ignored.',
  }),
  'sasl.login.retry.backoff.ms': long(100, {
    doc: 'Initial backoff between requests to the identity provider. Ignored.',
  }),
  'sasl.mechanism.inter.broker.protocol': string('GSSAPI', {
    doc: 'SASL mechanism for inter-broker connections.',
  }),
  'sasl.server.callback.handler.class': className(null, { doc: 'Java class that handles SASL server callbacks.' }),
  'sasl.server.max.receive.size': int(524_288, {
    doc: 'Maximum size of a request from a client that has not authenticated yet.',
  }),
  'delegation.token.expiry.check.interval.ms': long(3_600_000, {
    min: 1,
    doc: 'Interval at which expired delegation tokens are removed.',
  }),
  'delegation.token.expiry.time.ms': long(86_400_000, {
    min: 1,
    doc: 'Time for which a delegation token is valid unless it is renewed.',
  }),
  'delegation.token.max.lifetime.ms': long(604_800_000, {
    min: 1,
    doc: 'Maximum lifetime of a delegation token, including renewals.',
  }),
  'delegation.token.secret.key': password(null, { doc: 'Secret key used to generate and verify delegation tokens.' }),
};

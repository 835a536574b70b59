/**
 * TLS settings (Kafka: BrokerSecurityConfigs). Settings that select a Java security provider are accepted but ignored.
 */
import { boolean, className, list, password, string } from '../config-spec.ts';

export const sslConfigs = {
  'principal.builder.class': className('org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder', {
    doc: 'Java plugin that derives the principal of a connection.',
  }),
  'security.providers': string(null, {
    doc: 'Java security provider. Ignored: Tidelog uses OpenSSL.',
  }),
  'ssl.allow.dn.changes': boolean(false, {
    doc: 'Whether a replacement certificate may have a different distinguished name.',
  }),
  'ssl.allow.san.changes': boolean(false, {
    doc: 'Whether a replacement certificate may omit subject alternative names of the current one.',
  }),
  'ssl.cipher.suites': list([], {
    update: 'per-broker',
    doc: 'Allowed TLS cipher suites. If empty, the default set is used.',
  }),
  'ssl.client.auth': string('none', {
    oneOf: ['required', 'requested', 'none'],
    update: 'per-broker',
    doc: 'Whether client certificates are required, requested (optional) or not used.',
  }),
  'ssl.enabled.protocols': list(['TLSv1.2', 'TLSv1.3'], {
    update: 'per-broker',
    doc: 'Allowed TLS versions.',
  }),
  'ssl.endpoint.identification.algorithm': string('https', {
    oneOf: ['https', ''],
    ignoreCase: true,
    update: 'per-broker',
    doc: "Algorithm for verifying the server's host name. If empty, verification is disabled.",
  }),
  'ssl.engine.factory.class': className(null, {
    update: 'per-broker',
    doc: 'Java class that creates TLS engines. Not supported.',
  }),
  'ssl.key.password': password(null, { update: 'per-broker', doc: 'Password of the private key.' }),
  'ssl.keymanager.algorithm': string('SunX509', {
    update: 'per-broker',
    doc: 'Java key manager algorithm. Ignored: Tidelog uses OpenSSL.',
  }),
  'ssl.keystore.certificate.chain': password(null, {
    update: 'per-broker',
    doc: 'Certificate chain in PEM format.',
  }),
  'ssl.keystore.key': password(null, { update: 'per-broker', doc: 'Private key in PEM format.' }),
  'ssl.keystore.location': string(null, {
    update: 'per-broker',
    doc: 'Path of the keystore file, which holds the certificate and private key.',
  }),
  'ssl.keystore.password': password(null, { update: 'per-broker', doc: 'Password of the keystore file.' }),
  'ssl.keystore.type': string('JKS', {
    oneOf: ['JKS', 'PKCS12', 'PEM'],
    ignoreCase: true,
    update: 'per-broker',
    doc: 'Format of the keystore file, such as PEM or PKCS12.',
  }),
  'ssl.principal.mapping.rules': string('DEFAULT', {
    doc: 'Rules that map the distinguished name of a client certificate to a principal.',
  }),
  'ssl.protocol': string('TLSv1.3', {
    update: 'per-broker',
    doc: 'TLS version for outgoing connections. Ignored: use ssl.enabled.protocols.',
  }),
  'ssl.provider': string(null, { update: 'per-broker', doc: 'Java security provider. Ignored: Tidelog uses OpenSSL.' }),
  'ssl.secure.random.implementation': string(null, {
    update: 'per-broker',
    doc: 'Java random number generator. Ignored: Tidelog uses OpenSSL.',
  }),
  'ssl.trustmanager.algorithm': string('PKIX', {
    update: 'per-broker',
    doc: 'Java trust manager algorithm. Ignored: Tidelog uses OpenSSL.',
  }),
  'ssl.truststore.certificates': password(null, { update: 'per-broker', doc: 'Trusted certificates in PEM format.' }),
  'ssl.truststore.location': string(null, {
    update: 'per-broker',
    doc: 'Path of the truststore file, which holds the trusted certificates.',
  }),
  'ssl.truststore.password': password(null, { update: 'per-broker', doc: 'Password of the truststore file.' }),
  'ssl.truststore.type': string('JKS', {
    oneOf: ['JKS', 'PKCS12', 'PEM'],
    ignoreCase: true,
    update: 'per-broker',
    doc: 'Format of the truststore file, such as PEM or PKCS12.',
  }),
};

/** TLS, SASL authentication, authorization and quotas. */
export {
  Authenticator,
  type AuthenticationFailure,
  type AuthenticationOptions,
  type Caller,
} from './authentication/authenticator.ts';
export { checkOrigin } from './authentication/core/origin-guard.ts';
export type { FirstImage } from './authentication/first-image.ts';
export {
  parseBootstrapUser,
  readBootstrapUsers,
  removeBootstrapUsers,
  writeBootstrapUsers,
} from './authentication/bootstrap-users.ts';
export { IdentityProvider } from './authentication/identity-provider.ts';
export { NodeSasl } from './authentication/node-sasl.ts';
export { tokenSourceOf } from './authentication/oauth-client.ts';
export { saslSettingsOf, tokenSecretOf } from './authentication/sasl-settings.ts';
export { describeAclsResponse, rejectAclRequest, unknownFilter } from './authorizer/acl-requests.ts';
export { authorizerSettingsOf, authorizerWarnings, type AuthorizerSettings } from './authorizer/authorizer-settings.ts';
export {
  allowAll,
  authorizedOperations,
  clusterResource,
  type AuthorizationContext,
  type Authorizer,
  type Operation,
  type Purpose,
  type Resource,
  type ResourceType,
} from './authorizer/authorizer.ts';
export { aclMatcher } from './authorizer/core/acl-filter.ts';
export { canonicalHost, isHostRange } from './authorizer/core/hosts.ts';
export { checkDeadLetterAccess } from './authorizer/dead-letter-access.ts';
export { mayHandleTokens, partsOf, principalOf, userType } from './authorizer/principal.ts';
export { StandardAuthorizer } from './authorizer/standard-authorizer.ts';
export { NodeSecurity } from './node-security.ts';
export { ClientQuotas, type ClientQuotasOptions } from './quotas/client-quotas.ts';
export { jaasWarnings, parseJaasConfig } from './sasl/core/jaas.ts';
export { isSameSecret } from './secret-comparison.ts';
export type { HttpEndpoint, SecurityConfig } from './security-config.ts';
export { securityProtocolsOf, type SecurityProtocols } from './security-protocols.ts';
export { withCertificateChecks } from './tls/certificate-changes.ts';
export { tlsOfProperties } from './tls/client-tls.ts';
export { httpsOptions, listen, listenFailure, type HttpListener } from './tls/https.ts';
export { ListenerCertificates } from './tls/listener-certificates.ts';
export { UnreadResponses } from './tls/unread-responses.ts';
export { createCertificateAuthority, issueCertificate } from './tls/certificate-authority.ts';

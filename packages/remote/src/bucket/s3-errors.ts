/** Translates the errors of the AWS SDK into BucketErrors whose messages name the setting to check. */
import { BucketError, toError, type BucketErrorKind } from '@tidelog/core';

interface SdkError extends Error {
  readonly code?: string;
  readonly $metadata?: { readonly httpStatusCode?: number };
}

const kindsByName: Readonly<Record<string, BucketErrorKind>> = {
  NoSuchKey: 'notFound',
  NoSuchBucket: 'noBucket',
  InvalidBucketName: 'noBucket',
  PermanentRedirect: 'noBucket',
  AuthorizationHeaderMalformed: 'noBucket',
  ExpiredToken: 'denied',
  InvalidToken: 'denied',
  // The SDK corrects its clock from this response, so the next request succeeds.
  RequestTimeTooSkewed: 'unavailable',
};

const hints: Partial<Record<BucketErrorKind, string>> = {
  denied: '. Check the AWS credentials, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and their permissions',
  noBucket: '. Create the bucket, or correct remote.storage.url, remote.storage.endpoint or remote.storage.region',
};

export function statusOf(error: unknown): number | undefined {
  return (error as SdkError | undefined)?.$metadata?.httpStatusCode;
}

export function toBucketError(key: string, cause: unknown): BucketError {
  if (cause instanceof BucketError) return cause;
  const error: SdkError = toError(cause);
  const status = statusOf(error);
  const kind = kindOf(error, status);
  // A failed connection to a host with several addresses has a code but no message.
  const text = (error.message || (error.code ?? '')).split('\n')[0]?.replace(/\.$/, '');
  const detail = status === undefined ? text : `${error.name} (HTTP ${status}): ${text}`;
  return new BucketError(kind, key, `${detail}${hints[kind] ?? ''}`, { cause });
}

function kindOf({ name, message }: SdkError, status: number | undefined): BucketErrorKind {
  // Other credential errors mean that a configured source, such as the container's endpoint, is unreachable.
  const hasNoCredentials = name === 'CredentialsProviderError' && message.includes('from any providers');
  return kindsByName[name] ?? (status === 401 || status === 403 || hasNoCredentials ? 'denied' : 'unavailable');
}

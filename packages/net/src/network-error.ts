/** The reason why an outbound request failed. All but `unsupportedVersion` and `authentication` are retriable. */
export type NetworkErrorCode =
  /** The connection could not be established. */
  | 'connect'
  /** No response arrived in time. The connection is closed, because later responses would queue behind this one. */
  | 'timeout'
  /** Either side closed the connection while the request was pending. The peer may have processed the request. */
  | 'closed'
  /** The peer sent data that is not a valid Kafka response. */
  | 'protocol'
  /** The peer rejected the credentials or failed to prove its own identity. `cause` has the Kafka error code. */
  | 'authentication'
  /** The peer does not support the API, or supports none of the requested versions. */
  | 'unsupportedVersion';

export class NetworkError extends Error {
  override readonly name = 'NetworkError';
  readonly code: NetworkErrorCode;

  constructor(code: NetworkErrorCode, message: string, cause?: unknown) {
    super(message, { cause });
    this.code = code;
  }
}

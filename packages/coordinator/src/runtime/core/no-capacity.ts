import { ErrorCode } from '@tidelog/protocol';

/**
 * The error for a request that would exceed a state limit. Kafka returns it when a coordinator cannot write its state.
 * Clients retry it for every coordinator API, so they continue once state expires or the operator raises the limit.
 */
export const noCapacity = ErrorCode.COORDINATOR_NOT_AVAILABLE;

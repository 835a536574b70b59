import { api } from '../../schema/api.ts';
import { bytes, int16 } from '../../schema/field.ts';

/**
 * Tests whether a demoted broker has recovered. The broker syncs a file in each of its log directories and then returns
 * the padding. This API is specific to Tidelog, so its key is far above Kafka's.
 */
export const ProbeBroker = api('ProbeBroker', {
  key: 1003,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    // Detects a link that carries only small packets.
    padding: bytes(),
  },
  response: {
    errorCode: int16(),
    padding: bytes(),
  },
});

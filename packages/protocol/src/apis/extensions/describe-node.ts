import { api } from '../../schema/api.ts';
import { boolean, bytes, int16, int32, int64, string } from '../../schema/field.ts';

/**
 * Returns a node's identity and wall clock, and optionally its health report, disk state or events. This API is
 * specific to Tidelog, so its key is far above Kafka's.
 */
export const DescribeNode = api('DescribeNode', {
  key: 1001,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    includeHealthReport: boolean({ default: false }),
    includeDiskReport: boolean({ default: false }),
    // The response repeats these bytes, which detects a link that carries only small packets.
    padding: bytes({ nullable: true, default: null, tag: 0 }),
    // Requests the next events after the one with this ID. An unknown ID selects the oldest events.
    eventsAfter: string({ nullable: true, default: null, tag: 1 }),
  },
  response: {
    errorCode: int16(),
    errorMessage: string({ nullable: true, default: null }),
    nodeId: int32(),
    // In milliseconds since the Unix epoch, or -1 after an error.
    wallClockMs: int64({ default: -1 }),
    // A JSON document in UTF-8, or null if it was not requested.
    healthReport: bytes({ nullable: true, default: null }),
    // The part of the health report that describes the disks, in the same format.
    diskReport: bytes({ nullable: true, default: null }),
    padding: bytes({ nullable: true, default: null, tag: 0 }),
    // A JSON array in UTF-8, which is empty if there are no further events.
    events: bytes({ nullable: true, default: null, tag: 1 }),
  },
});

/** The limits of the registry. docs/design/schema-registry.md explains them. */

export const mebibyte = 1024 * 1024;

/** The size of a schema together with its direct and indirect references. */
export const maxSchemaBytes = mebibyte;
/** The size of a request body. It allows for the escaping of a schema inside a JSON string. */
export const maxRequestBytes = 2 * maxSchemaBytes + 64 * 1024;
export const maxResponseBytes = 16 * mebibyte;
/** The number of direct and indirect references of a schema. */
export const maxReferences = 100;
export const maxSubjectBytes = 512;
export const maxVersionsPerSubject = 10_000;
/** The largest schema ID or version. Records carry the ID as an int32. */
export const maxInt32 = 2 ** 31 - 1;
/** The text that one compatibility check may parse, summed over all pairs of schemas. */
export const maxComparedBytes = 32 * mebibyte;
/** The size of all records, as {@link recordBytes} counts them. */
export const maxRegistryBytes = 64 * mebibyte;
/** The share of {@link maxRegistryBytes} for each principal that lacks ALTER on the cluster. */
export const maxPrincipalBytes = 16 * mebibyte;
export const maxBatchBytes = 8 * mebibyte;
/** The IDs that one request purges. Their tombstones fit into {@link maxBatchBytes}. */
export const maxPurgedIds = 10_000;

/** Returns the size of a record, including an estimate for its objects and index entries in memory. */
export function recordBytes(key: string, value: string | null): number {
  return value === null ? 0 : Buffer.byteLength(key) + Buffer.byteLength(value) + 512;
}

/** The contract test that every `Bucket` must pass, for S3 servers that this package must not depend on. */
export { S3Bucket } from '../bucket/s3-bucket.ts';
export { testBucketContract } from './bucket-contract.ts';

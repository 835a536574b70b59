/** A stored backup, and the contract test of `Bucket` for S3 servers that this package must not depend on. */
export { S3Bucket } from '../bucket/s3-bucket.ts';
export { BackupFixture } from './backup-fixture.ts';
export { testBucketContract } from './bucket-contract.ts';

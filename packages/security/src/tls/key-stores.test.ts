import { X509Certificate } from 'node:crypto';
import { testCa, testNode } from '@tidelog/base';
import { expect, test } from 'vitest';
import { readStores } from './key-stores.ts';
import { sslSettings } from './ssl-settings.ts';

/** Generated from the test certificates with keytool of OpenJDK 17. The password is "changeit". */
const keyStore = `
MIIEnQIBAzCCBEcGCSqGSIb3DQEHAaCCBDgEggQ0MIIEMDCCAWcGCSqGSIb3DQEHAaCCAVgEggFUMIIBUDCCAUwGCyqGSIb3DQEMCgECoIH+MI
H7MGYGCSqGSIb3DQEFDTBZMDgGCSqGSIb3DQEFDDArBBTUfxuyrWAO6XFgy8MKsZsDdXmW2QICJxACASAwDAYIKoZIhvcNAgkFADAdBglghkgB
ZQMEASoEEJ058dMOffuiZLc5MEs9u80EgZBqUC97jUwUQJUD7RPu0tG5YgBq8GWCIWZV5XL47T3HD82PuD5byJiz88JD4/D6aKXPd6ifdqIu0I
uVrgiTETXmK941WX0520sn3CMWbwCGr1ADBFmAvD2YNRvl+KzMr/l7fCBQN5TIcW3XbP5WIT3nkz9R5n/acMbZhEjir76ydM6IFm2D8A6sV8dz
uHW2aCgxPDAXBgkqhkiG9w0BCRQxCh4IAG4AbwBkAGUwIQYJKoZIhvcNAQkVMRQEElRpbWUgMTc5NzYyMDM2NzU2NTCCAsEGCSqGSIb3DQEHBq
CCArIwggKuAgEAMIICpwYJKoZIhvcNAQcBMGYGCSqGSIb3DQEFDTBZMDgGCSqGSIb3DQEFDDArBBQnA7HB2h8Scp0mk9BhsaUduE8mRAICJxAC
ASAwDAYIKoZIhvcNAgkFADAdBglghkgBZQMEASoEEI5GtC8dktQHwbG9m6rG83+AggIwAB4PsKve/ZqcgaIlUot9YO5Frth4gFn4vIZE6ZYr77
5fO0pZorCF72O+JvWg7/nf73CvhOL9eW6DIjl/IGLQDcieB32DI0Hfu0+lNHQX578TtigFS9eUKEeEj0z6Z2zi7XCIqfLIv5ST9RogTSVjU+0c
tGPKovojfaDcse/Qmc9t3L7I8b1kcdsDwrYjAavooVB2gBP/+NqMxw1E2z5NSekHIqf+Ex7Lt52R/tas3lq5i+4h24aU7ibMlLJ8SfnPmkbpVx
x3ILIUfNnxZZt0L0jflnTrARSLoQwmRMW5Wwilx8Vk9acQXtsmxcataFmVli4J4GnLd/UAJVX7Rbv7ajiBYQ0Vy0SjeK8vnMyyrF4LGWJM3fiY
hOtB8LT9M6L1mi8NomQUXweyU9KmVWYZLgnxagv4xJZmTwhPG41Y0cJk8q9x7N3XmIh2wRYdrRwcjDplNzfYbAVl1yGoSWeXG0aBM91SX30Rz1
JsiUprv0LfiIjDQ/zAGEBFgs0Fqz1F7a8n5J64SWmmWlPZ+HgZMPrWsdoX1tvYsqhj+ENkRwS88XwAc0RH7+sY6y0aeGQqlDpxz/X8Tu3k/ilu
7sZ12t8A4OU7W53yzDBFwPjVgYz7kMYUiv8sJUm7F5/pUXl23Ps031h5In9eYkHaVuB9hDMEjC8oL2zG9Re+igBlFOdQpnBRFpElSyJK+Fv3RK
oRLVkGbfpF2u8EKcYktAZqh1cakK6508KAWAMu6Ef4ghswTTAxMA0GCWCGSAFlAwQCAQUABCCrxu1FJOHkI3vpT+h7iHW0q2yNOfsX6lA3G8eQ
bHgaawQUr+L2+kWgvxvTCnmN8VVlUb9SnVMCAicQ
`;
const trustStore = `
MIIDIgIBAzCCAswGCSqGSIb3DQEHAaCCAr0EggK5MIICtTCCArEGCSqGSIb3DQEHBqCCAqIwggKeAgEAMIIClwYJKoZIhvcNAQcBMGYGCSqGSI
b3DQEFDTBZMDgGCSqGSIb3DQEFDDArBBRSUuc7VLvkfkjx7gkcMO/fH1tL/wICJxACASAwDAYIKoZIhvcNAgkFADAdBglghkgBZQMEASoEEAE5
iWU7yTZWjHANSCBGNR+AggIgdUiXobR+FgGJtZr5wKDLWEloxyILazsrrRJFGcnCUgjQs6QhvPsYAgLXJ0c47eSnzMkTkPJXKRVpGwttuQNEWQ
yygnRlONnd5hJ2cYkguQW4Mg/aFSTxrpIif7smmIHGRQxtvj5yTIo8zo3nFrPNxaOOrsECq8DuwwBNXz4oMum/QurTPOHxNEKpiuw1pd7Uj/vd
/sKf9VvMRZHY+PQj9xvPU1uN5VfX9nKfnwzyPMNx3zSnmzC8eaX5R6q25sILKPIqg7Ypegt4rjOJNYtFcoivYZFG0XjdftT5cnxkxjWVSIQpPD
Km2YbP8rH9Q6fP9pC3dfzcENmWNo6CYdjq2ISwQ4gjvwoatEx1CdNtZN9sP3uza7cODXlCqSqDQr+YfJm7D1VdwzyV+0Gn0Nf5O7Av25na1aH0
V5ts1QBLd/GZCGV/AiqYv3CCEX+y23UfrScnyu8LBT61hKg7H5aUXTgnHK7CHKPNWmlYKOI8DUW8J+PE4f+NSz7CrbpS0xhwH5pFzcbwyf/PdD
csfVBjt+eH7Aj7v25ZXzJhTadhCevwOlbMIV8G1KaEO/oF32E1QikTMxwUTjQPgf+ai2zTVUYax1/KmvDPWY7xCRalpQgpg/+ytum300vQ+7CN
ZwD+7rNk9y1DJ3yR3uTIAUVLCQ8WgC+JWY1UeX6H3p+m+XosDUlgqAjO7fc0KFynOj/TbFv1fVkPyOGikq2efTraEzBNMDEwDQYJYIZIAWUDBA
IBBQAEILBPV0+tPF5/UK3+Y8ACVtHA9pOQzIIWlphEJCa2a8laBBSbqs6jTuBQ6SLY8NmAU1FI50JIMgICJxA=
`;
/** The test node's private key, encrypted with the password "locked". */
const lockedKey = `-----BEGIN ENCRYPTED PRIVATE KEY-----
MIHsMFcGCSqGSIb3DQEFDTBKMCkGCSqGSIb3DQEFDDAcBAifL4cNntYiRwICCAAw
DAYIKoZIhvcNAgkFADAdBglghkgBZQMEASoEEHq5nxEsVY57LdntevSrnsgEgZDo
VuBjAnhOpx1CRWtT93pHyWFy3PtydyXZ6nC0WFIcv8/XYL0FYj8wumc9jRli6VoM
qKXw/i2YNlw5RelE8cA1fBIoWQVr/LK1OHvq85YHHGAB5i4ivb/TrWM22qmgxEie
1mp8VxzaeOR7t3bRJbIl5t+WK8T/1d0JBYRyKbRlvUd05gQyA4T7wdN+ncc4y0s=
-----END ENCRYPTED PRIVATE KEY-----
`;

const files: Readonly<Record<string, Buffer>> = {
  'node.p12': Buffer.from(keyStore, 'base64'),
  'trusted.p12': Buffer.from(trustStore, 'base64'),
  'node.pem': Buffer.from(`${testNode.cert}${lockedKey}`),
  'utf16.pem': Buffer.from(`\ufeff${testCa.replaceAll('\n', '\r\n')}`, 'utf16le'),
  'commented.pem': Buffer.from(`friendlyName: Zoë\n${testCa}`, 'latin1'),
  'unmarked.pem': Buffer.from(testCa, 'utf16le'),
  'empty.pem': Buffer.from('nothing'),
  'node.jks': Buffer.from('feedfeed00000002', 'hex'),
};

function stores(settings: Readonly<Record<string, string>>) {
  return readStores(sslSettings(new Map(Object.entries(settings))), (path) => {
    const file = files[path];
    if (file === undefined) throw new Error('ENOENT');
    return file;
  });
}

test('reads a PKCS#12 key store and trust store written by keytool', async () => {
  const { key, cert, ca } = await stores({
    'ssl.keystore.location': 'node.p12',
    'ssl.keystore.password': 'changeit',
    'ssl.truststore.location': 'trusted.p12',
    'ssl.truststore.password': 'changeit',
  });
  expect(key).toBe(testNode.key);
  expect(new X509Certificate(cert ?? '').serialNumber).toBe(new X509Certificate(testNode.cert).serialNumber);
  expect(ca).toEqual([testCa]);
});

test('reads PEM from a file or inline, with an encrypted key or missing line breaks', async () => {
  const expected = { key: testNode.key, cert: testNode.cert };
  const pem = { 'ssl.keystore.type': 'PEM', 'ssl.key.password': 'locked' };
  expect(await stores({ ...pem, 'ssl.keystore.location': 'node.pem' })).toEqual(expected);
  const chain = testNode.cert.replaceAll('\n', ' ');
  expect(await stores({ 'ssl.keystore.key': testNode.key, 'ssl.keystore.certificate.chain': chain })).toEqual(expected);
  expect(await stores({ 'ssl.truststore.certificates': testCa })).toEqual({ ca: [testCa] });
  expect(await stores({})).toEqual({});
});

test.each([
  [{ 'ssl.keystore.location': 'node.jks' }, 'JKS format, which is not supported. Convert it'],
  [{ 'ssl.keystore.location': 'node.p12', 'ssl.keystore.password': 'wrong' }, 'check ssl.keystore.password'],
  [{ 'ssl.keystore.location': 'node.pem' }, 'node.pem is a PEM file: set ssl.keystore.type=PEM'],
  [{ 'ssl.keystore.location': 'node.pem', 'ssl.keystore.type': 'PEM' }, 'check ssl.key.password'],
  [{ 'ssl.keystore.location': 'nowhere.p12' }, 'nowhere.p12 cannot be read: ENOENT'],
  [
    { 'ssl.truststore.location': 'node.p12', 'ssl.truststore.type': 'PEM' },
    'is not a PEM file, but ssl.truststore.type is PEM',
  ],
  [{ 'ssl.truststore.certificates': 'nothing' }, 'no certificate found'],
])('rejects %o and reports the reason', async (settings, reason) => {
  await expect(stores(settings)).rejects.toThrow(reason);
});

const trusted = (path: string) => stores({ 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': path });

test.each(['utf16.pem', 'commented.pem'])('%s equals the clean file', async (path) => {
  expect(await trusted(path)).toEqual({ ca: [testCa] });
});

test('a PEM file that is not valid text is rejected, and PEM text in place of a path is not printed', async () => {
  await expect(trusted('unmarked.pem')).rejects.toThrow('unmarked.pem is not valid text: save the file as UTF-8');
  await expect(trusted(testNode.key)).rejects.toThrow(/: expected the path of a file, not PEM text$/);
});

import { expect, test } from 'vitest';
import { subjectName } from './distinguished-name.ts';

/** A certificate generated with openssl whose subject contains every character and attribute that needs escaping. */
const certificate = `
MIIDATCCAqmgAwIBAgIUDhxU22KG526gv5iwwEEGq0WIJzAwCgYIKoZIzj0EAwIwgdUxCzAJBgNVBAYTAkRFMRcwFQYKCZImiZPyLGQBGRYHZX
hhbXBsZTEPMA0GA1UECQwGTWFpbiAxMRQwEgYJKoZIhvcNAQkBFgVhQGIuYzELMAkGA1UEBRMCNzcxHjAcBgNVBAoMFUEsQj1DK0QgIkUiIDxm
PjsgI2dcaDEaMBgGA1UECwwRIGxlYWQgYW5kIHRyYWlsICAxDjAMBgNVBAsMBSNoYXNoMSAwDAYDVQQDDAVKw7ZyZzAQBgoJkiaJk/IsZAEBDA
J1MTELMAkGA1UEDAwCRHIwIBcNMjYxMjE4MTgzMTE2WhgPMjEyNjExMjQxODMxMTZaMIHVMQswCQYDVQQGEwJERTEXMBUGCgmSJomT8ixkARkW
B2V4YW1wbGUxDzANBgNVBAkMBk1haW4gMTEUMBIGCSqGSIb3DQEJARYFYUBiLmMxCzAJBgNVBAUTAjc3MR4wHAYDVQQKDBVBLEI9QytEICJFIi
A8Zj47ICNnXGgxGjAYBgNVBAsMESBsZWFkIGFuZCB0cmFpbCAgMQ4wDAYDVQQLDAUjaGFzaDEgMAwGA1UEAwwFSsO2cmcwEAYKCZImiZPyLGQB
AQwCdTExCzAJBgNVBAwMAkRyMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE/dqA9dR2Mjbc1/N4aetpvH46TuL+VzEwR4BQFfBtqTRr1i/RXB
cOpnp4kysToqzAEIPOlI8qKMSTZlAioWwR56NTMFEwHQYDVR0OBBYEFC1diSfuikRnRbYiFtk5GBioiC5xMB8GA1UdIwQYMBaAFC1diSfuikRn
RbYiFtk5GBioiC5xMA8GA1UdEwEB/wQFMAMBAf8wCgYIKoZIzj0EAwIDRgAwQwIfLrTWo0+EFAtsPj/rbjmp5/N3vuiT+GZBQijN6uxJXAIgd3
uweHqYIP9Bl1RxeN1WQO6YkT49s5qydQsk8aw+fmw=
`;

test('formats a certificate subject as Java does', () => {
  // The output of X500Principal.getName() in OpenJDK 17, which Kafka uses for the principal name.
  const expected =
    String.raw`2.5.4.12=#0c024472,CN=Jörg+UID=u1,OU=\#hash,OU=\ lead and trail\ \ ,O=A\,B\=C\+D \"E\" \<f\>\; \#g\\h,` +
    '2.5.4.5=#13023737,1.2.840.113549.1.9.1=#16056140622e63,STREET=Main 1,DC=example,C=DE';
  expect(subjectName(Buffer.from(certificate, 'base64'))).toBe(expected);
});

/** Returns the name of a minimal certificate whose subject is one CN attribute with this tag and content. */
function nameOf(tag: number, content: Buffer): string {
  const der = (type: number, ...parts: readonly Buffer[]): Buffer => {
    const body = Buffer.concat(parts);
    return Buffer.concat([Buffer.of(type, body.length), body]);
  };
  const subject = der(0x30, der(0x31, der(0x30, der(0x06, Buffer.of(0x55, 4, 3)), der(tag, content))));
  return subjectName(der(0x30, der(0x30, der(0x02), der(0x30), der(0x30), der(0x30), subject)));
}

test.each([
  ['a BMPString whose bytes spell another name', 0x1e, Buffer.from('root'), 'CN=\u726f\u6f74'],
  ['a BMPString', 0x1e, Buffer.from('Jörg', 'utf16le').swap16(), 'CN=Jörg'],
  ['a BMPString of odd length', 0x1e, Buffer.from('bob'), 'CN=#1e03626f62'],
  ['a UniversalString', 0x1c, Buffer.from('root'), 'CN=#1c04726f6f74'],
  ['a TeletexString', 0x14, Buffer.from('Jörg', 'latin1'), 'CN=Jörg'],
  ['a PrintableString with a high bit', 0x13, Buffer.of(0xe2, 0x6f, 0x62), 'CN=#1303e26f62'],
  ['invalid UTF-8', 0x0c, Buffer.of(0x61, 0xff), 'CN=#0c0261ff'],
  ['a NUL character', 0x0c, Buffer.from('a\0b'), 'CN=a\\00b'],
])('decodes %s according to its type', (_, tag, content, expected) => {
  expect(nameOf(tag, content)).toBe(expected);
});

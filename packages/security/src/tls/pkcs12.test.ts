import { X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { readPkcs12 } from './pkcs12.ts';

/** A self-signed RSA-PSS certificate with maximum salt length, generated with openssl. The password is "changeit". */
const store = `
MIIEhwIBAzCCBD0GCSqGSIb3DQEHAaCCBC4EggQqMIIEJjCCBCIGCSqGSIb3DQEHBqCCBBMwggQPAgEAMIIECAYJKoZIhvcNAQcBMFcGCSqGSI
b3DQEFDTBKMCkGCSqGSIb3DQEFDDAcBAjDkTFUdKSkOQICCAAwDAYIKoZIhvcNAgkFADAdBglghkgBZQMEASoEEK8TJ/zAOtL90veKGzvLWSuA
ggOgdvCguad8EeQRJEnfEor5HCG0/G5YLU/2OYNYSqPgrxcoTeja17FYuigFJi2Lb+GqNIbI+3Ea16Vgx2ODBfQjJ2MdWndDyLBG1/mlcqBb76
jUZmSqMiEwqtTegIggI/ABELO8dE3qOLDIPs6BXPFwpsNAXDdLHr11bxJNWggNpFy+XCxmZc6d+Ea6z52EoMq5WK4qZtC8XRBWePoJ+oLzEJ6+
xMQLz+l/LuhEPrLUvHplnUhTuTKyYlWdRSduRB3SWyKozjqOwXXXcW7wOtWN/YGG/CEmcWt9f+RRi43X/i8Z/b4ai/HTjv8SW81HfkSpoa9yFp
qKq3lnpeAmbWGgwy1meQWoJy2MLKtOM5eSB48Bdf9yIGAkUkRZ8eABmA3TaD5UwMHIeHjttsn5W9paQ4XY/BL8JUMLtpc5jM/JU+Fc29ijYYP1
N5PqGMQA8YuTmeR0CZ4ci3z4gZwVEgb8dWGL9VpogPcyq4Z5HeVK1StWjDXTge542U3+oL31T1+XHocuuPk+u5JVEA2/DRRfJHLXpUCtpV2rkn
RaT4Wxl9fZLmNQ6vLJ9bDb2GxIJkSroAlWAx5SChuANff8bQsldvSI+tlL+0lit93KXKWyt0DpInNpPWyVWIKB9EYaOe6ZjZZgfuoSYTn7TdS/
DTiM9YtJsN+nIgkFIDYydGk9SHO8tSNXBLJNJnN/bEMrkT2Ebkv0QHvB23+uJC8KHfxhGEU603kzlGkapwDzK1qYEcMJFleFlOC4iIb2oeMFA+
Ov6cCASOHkD/DAr83iiKcYjzZPcSXegq8qmwhiWdpILrMj58PuwKz51Fmrh1LTjEJ9N/msvMMwnHJ9F/92kvveanwjgmOjIqweuTvCtVkXwzVE
dvq4JKH4kpVtOHvB+hjGJpATk6GiwuShOagKW52Ivf8t2bCDg7hWQSXm/zk9Kd+PdclzmlvpkIVg+9k1MOJV0l7Ja6cbue/Wjh32borRXFTSIO
mBFGZWjGN38sQySeaZIXJ2SpXZks5K6+ouuHzlewKQWvkpm3hbC1d2/ofupNAAqqhZkz5Zu7mBdWjpZQ4k/tP+mUjaCYPmtQMVpd9RA70k4klA
KDgegvgDKIuyh0hnc0prBS5dr19hwsBoPDo3w6Gg7tNK3C7B3/Z7IWZ4OARBtVE2VjQy+iedvHKOJ8Dz51080+9aeeulZ0vbl4jq+PS7XI/UBi
ljrfM5eGLWoJPHirTi7rHIBGS/ybxbHzBBMDEwDQYJYIZIAWUDBAIBBQAEIAj4SNUJ+AFeaBffMFIFPb+ftQn/1sMbHjnkygnRqaVNBAg1Lyy6
clr4FgICCAA=
`;

test('an RSA-PSS certificate read from a PKCS#12 store still has a valid signature', async () => {
  const { certificates } = await readPkcs12(Buffer.from(store, 'base64'), 'changeit');
  const certificate = new X509Certificate(certificates[0] ?? '');
  expect(certificate.verify(certificate.publicKey)).toBe(true);
});

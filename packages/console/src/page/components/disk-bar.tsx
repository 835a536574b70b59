import { bytesText } from '@tidelog/base/format';
import type { JSX } from 'preact';

export function DiskBar({ totalBytes, usableBytes }: { totalBytes: number; usableBytes: number }): JSX.Element {
  const used = 1 - usableBytes / totalBytes;
  return (
    <label class="disk">
      <meter min={0} max={1} low={0.8} high={0.9} optimum={0} value={used} />
      <span>
        {bytesText(usableBytes)} free<span class="medium"> of {bytesText(totalBytes)}</span>
      </span>
    </label>
  );
}

import { expect, it } from 'vitest';
import { zipped } from './zip.ts';

it('writes a ZIP archive with the checksum and place of each file', async () => {
  const content = new TextEncoder().encode('123456789');
  const archive = await zipped([
    { name: '1.txt', content },
    { name: 'two.txt', content },
  ]).arrayBuffer();
  const view = new DataView(archive);
  const end = archive.byteLength - 22;
  expect(view.getUint32(end, true)).toBe(0x06054b50);
  expect(view.getUint16(end + 10, true)).toBe(2);
  const directory = view.getUint32(end + 16, true);
  // A local header has 30 bytes, an entry of the directory 46, both before the name.
  expect(directory).toBe(30 + 5 + 9 + (30 + 7 + 9));
  expect(view.getUint32(directory, true)).toBe(0x02014b50);
  const second = directory + 46 + 5;
  expect(view.getUint32(second + 42, true)).toBe(30 + 5 + 9);
  // The check value of CRC-32, as catalogs of checksums list it.
  expect(view.getUint32(second + 16, true)).toBe(0xcbf43926);
  expect(second + 46 + 7).toBe(end);
});

/** A checksum of six hexadecimal digits. */
export function checkDigits(text: string): string {
  // FNV-1a: see Fowler, Noll & Vo, "The FNV Non-Cryptographic Hash Algorithm", RFC 9923.
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  }
  return (hash >>> 8).toString(16).padStart(6, '0');
}

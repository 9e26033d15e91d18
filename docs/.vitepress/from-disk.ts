/**
 * Makes what a page refers to relative to it: then it has its style and its pictures, and leads on,
 * when it is opened from a disk. Scripts stay out there, since browsers load no modules from a
 * disk.
 *
 * @param page - The path of its source from the top of the site: `guide/lab.md`.
 * @param base - Where the site lies on its server.
 */
export function readableFromDisk(html: string, page: string, base: string): string {
  // This one is shown at any address.
  if (page === '404.md') return html;
  const top = '../'.repeat(page.split('/').length - 1) || './';
  return html.replace(/(?<= (?:href|src)=")(\/[^"#?]*)/g, (path) => {
    if (!path.startsWith(base)) return path;
    // A disk has no page for a folder.
    return `${top}${path.slice(base.length)}${path.endsWith('/') ? 'index.html' : ''}`;
  });
}

import { get } from 'node:http';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { serveLab } from './serve.ts';

describe('serveLab', () => {
  const load = () => Promise.resolve(new Map([['index.html', '<p>The page</p>']]));
  let lab: Awaited<ReturnType<typeof serveLab>>;
  const own = new Map([['own/spec.js', 'export const own = 1;']]);

  beforeAll(async () => {
    const requests = new Map([['own/double', (number: number) => 2 * number]]);
    lab = await serveLab(load, own, 0, { requests });
  });
  afterAll(() => {
    lab.server.close();
  });

  it('serves the page and updated files', async () => {
    const response = await fetch(lab.address);
    expect(await response.text()).toBe('<p>The page</p>');
    expect(response.headers.get('content-security-policy')).toContain("default-src 'self'");
    expect(await (await fetch(`${lab.address}own/spec.js`)).text()).toBe('export const own = 1;');
  });

  it("loads the lab again for each page, and lists the user's spec first", async () => {
    const list = (...names: string[]) =>
      new Map([['specs.json', JSON.stringify(names.map((name) => ({ name })))]]);
    const reload = vi
      .fn<typeof load>()
      .mockResolvedValueOnce(list('old'))
      .mockRejectedValueOnce(new Error('The build failed.'))
      .mockResolvedValue(list('new', 'mine'));
    const { server, address } = await serveLab(reload, list('mine'), 0);
    onTestFinished(() => void server.close());
    const read = async (path: string) => (await fetch(address + path)).text();
    expect(await read('')).toBe('The build failed.');
    await read('');
    expect(await read('specs.json')).toBe('[{"name":"mine"},{"name":"new"}]');
  });

  it.each([
    'none.js',
    '..%2f..%2fetc%2fpasswd',
    '%E0%A4%A',
    '..%5c..',
    'own',
    '%00',
    'own%00',
    'long/'.repeat(1000),
    'x'.repeat(5000),
  ])('has no file %.20s', async (path) => {
    const response = await fetch(lab.address + path);
    expect(response.status).toBe(404);
    await response.text();
  });

  it('answers only requests to a loopback name', async () => {
    const port = Number(new URL(lab.address).port);
    const statusFor = (host: string) =>
      new Promise((resolve, reject) => {
        const address = { host: '127.0.0.1', port, path: '/own/spec.js', headers: { host } };
        get(address, (response) => resolve(response.resume().statusCode)).on('error', reject);
      });
    for (const host of ['localhost', `LOCALHOST:${port}`, `127.0.0.1:${port}`, '[::1]:80']) {
      expect(await statusFor(host)).toBe(200);
    }
    for (const host of [
      'rebound.example',
      `localhost.example:${port}`,
      '127.0.0.1.example',
      '0.0.0.0',
    ]) {
      expect(await statusFor(host)).toBe(403);
    }
  });

  it('answers requests only to a page of its own', async () => {
    const { origin } = new URL(lab.address);
    const ask = (headers: Record<string, string>, body = '21') =>
      fetch(`${lab.address}own/double`, { method: 'POST', headers, body });
    const answer = await ask({ origin });
    expect(await answer.json()).toBe(42);
    for (const headers of [{}, { origin: 'http://page.example' }, { origin: 'null' }]) {
      const refused = await ask(headers);
      expect(refused.status).toBe(403);
      await refused.text();
    }
    const invalid = await ask({ origin }, '{');
    expect(invalid.status).toBe(400);
    await invalid.text();
  });

  it('rejects a port in use, and suggests how to get a free one', async () => {
    const port = Number(new URL(lab.address).port);
    await expect(serveLab(load, own, port)).rejects.toThrow(
      `[FL606] The lab cannot listen on port ${port}: EADDRINUSE.\n  Fix: write --port 0, which takes any free port.`,
    );
  });
});

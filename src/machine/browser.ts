import { standInForGlobals } from '../protocol/without-clock.ts';

const nothing = (): undefined => undefined;
const none = (): null => null;

const listeners = {
  addEventListener: nothing,
  removeEventListener: nothing,
  dispatchEvent: () => true,
};

const storage = {
  length: 0,
  getItem: none,
  key: none,
  setItem: nothing,
  removeItem: nothing,
  clear: nothing,
};

/** An element that is not on the page. */
class Element {
  readonly style = {};
  readonly dataset = {};
  readonly classList = { add: nothing, remove: nothing, toggle: nothing, contains: () => false };
}

const methods = ['appendChild', 'click', 'focus', 'remove', 'removeAttribute', 'setAttribute'];
Object.assign(
  Element.prototype,
  listeners,
  Object.fromEntries(methods.map((one) => [one, nothing])),
);

/** What a page without content looks like to a program. */
const page = {
  ...listeners,
  title: '',
  cookie: '',
  hidden: false,
  visibilityState: 'visible',
  get body() {
    return new Element();
  },
  get documentElement() {
    return new Element();
  },
  createElement: () => new Element(),
  activeElement: null,
  getElementById: none,
  querySelector: none,
  querySelectorAll: () => [],
};

const address = new URL('http://localhost/');

/** The objects of a browser that machines use most, by name. */
const objects: Readonly<Record<string, unknown>> = {
  localStorage: storage,
  sessionStorage: storage,
  document: page,
  location: address,
  navigator: { onLine: true, language: 'en-US', languages: ['en-US'], userAgent: '' },
  history: { length: 1, state: null, back: nothing, pushState: nothing, replaceState: nothing },
  matchMedia: () => ({ ...listeners, matches: false }),
  requestAnimationFrame: () => 0,
  alert: nothing,
  confirm: () => true,
  prompt: none,
};

const size = { innerWidth: 1024, innerHeight: 768, devicePixelRatio: 1 };

/** The globals of a browser with an empty page and an empty storage. */
export const emptyBrowser: Readonly<Record<string, unknown>> = {
  ...objects,
  window: { ...objects, ...listeners, ...size },
};

/** Gives the steps of single machines {@link emptyBrowser}, if there is no browser. */
export function standInForBrowser(): void {
  standInForGlobals(emptyBrowser);
}

/** Whether a name probably belongs to a browser or a build tool, although Node doesn't define it. */
export function isOfPlatform(name: string): boolean {
  return platformNames.test(name);
}

const platformNames =
  /^(?:(?:Audio|CSS|DOM|File|HTML|IDB|Image|Media|Notification|RTC|SVG|Speech|Web|XML)\w*|\w*(?:Canvas|Element|Event|Observer|Worker)|__\w+__|Bun|Deno|browser|cancelAnimationFrame|chrome|getComputedStyle|indexedDB|screen|self)$/;

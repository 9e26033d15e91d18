const nothing = (): undefined => undefined;
const none = (): null => null;

const listeners = {
  addEventListener: nothing,
  removeEventListener: nothing,
  dispatchEvent: () => true,
};

/** A stub for a DOM element. Its methods do nothing. */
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

/**
 * Makes the globals of a browser with an empty page and an empty storage. A machine may write to
 * them.
 */
export function emptyBrowser(): Readonly<Record<string, unknown>> {
  const storage = {
    length: 0,
    getItem: none,
    key: none,
    setItem: nothing,
    removeItem: nothing,
    clear: nothing,
  };
  const objects = {
    localStorage: storage,
    sessionStorage: storage,
    document: emptyPage(),
    location: new URL('http://localhost/'),
    navigator: {
      onLine: true,
      language: 'en-US',
      languages: ['en-US'],
      userAgent: '',
      platform: '',
      hardwareConcurrency: 1,
    },
    history: { length: 1, state: null, back: nothing, pushState: nothing, replaceState: nothing },
    matchMedia: () => ({ ...listeners, matches: false }),
    requestAnimationFrame: () => 0,
    alert: nothing,
    confirm: () => true,
    prompt: none,
  };
  const size = { innerWidth: 1024, innerHeight: 768, devicePixelRatio: 1 };
  return { ...objects, window: { ...objects, ...listeners, ...size } };
}

/** A stub for `document`: a page without content, in which every query finds nothing. */
function emptyPage(): object {
  return {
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
}

/**
 * Whether the name of an undefined global, such as `indexedDB`, is probably one that a browser,
 * another runtime or a build tool would define.
 */
export function isOfPlatform(name: string): boolean {
  return platformNames.test(name);
}

const platformNames =
  /^(?:(?:Audio|CSS|DOM|File|HTML|IDB|Image|Media|Notification|RTC|SVG|Speech|Web|XML)\w*|\w*(?:Canvas|Element|Event|Observer|Worker)|__\w+__|Bun|Deno|browser|cancelAnimationFrame|chrome|getComputedStyle|indexedDB|screen|self)$/;

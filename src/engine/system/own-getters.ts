import { memoize } from '../../base/maps.ts';

/**
 * The getters of a class, as enumerable property descriptors. A view must list its getters as own
 * properties, or `{ ...view }` would leave them out. But defining getters on each object takes as
 * long as most properties take to run, so a class defines them.
 */

const gettersOf = memoize((prototype: object): ReadonlyMap<string | symbol, PropertyDescriptor> => {
  const fields = Object.entries(Object.getOwnPropertyDescriptors(prototype));
  const getters = fields.filter(([, field]) => 'get' in field);
  return new Map(getters.map(([key, getter]) => [key, { ...getter, enumerable: true }]));
});

const gettersFor = (object: object) => gettersOf(Object.getPrototypeOf(object) as object);

const asOwn: ProxyHandler<object> = {
  ownKeys: (target) => [...Reflect.ownKeys(target), ...gettersFor(target).keys()],
  getOwnPropertyDescriptor: (target, key) =>
    gettersFor(target).get(key) ?? Reflect.getOwnPropertyDescriptor(target, key),
  set: refuseChange,
  defineProperty: refuseChange,
  deleteProperty: refuseChange,
  preventExtensions: () => false,
};

function refuseChange(_: object, key: string | symbol): never {
  throw new TypeError(`Cannot change the read only property '${String(key)}' of a view`);
}

/**
 * A read-only proxy that lists the getters of an object's class as own properties. It is fast to
 * create, but slow to read.
 */
export function listingGetters<Value extends object>(object: Value): Value {
  return new Proxy<Value>(object, asOwn);
}

/**
 * Copies the getters of an object's class onto the object, and freezes it. The result is slow to
 * create, but fast to read.
 */
export function withOwnGetters<Value extends object>(object: Value): Value {
  for (const [key, getter] of gettersFor(object)) Object.defineProperty(object, key, getter);
  return Object.freeze(object);
}

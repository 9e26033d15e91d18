import { written } from './row.ts';

/**
 * Writes a protocol with a lamp that can be switched on and off, and returns its path.
 *
 * @param fields - More fields of `defineProtocol`, which may replace `roles`. They can use `isOff`,
 *   a test of a view.
 */
export function lampSpec(name: string, fields = ''): string {
  const code = `
    import { boolean, defineProtocol, role } from 'faultline';
    import { createMachine } from 'xstate';
    const lamp = createMachine({
      initial: 'off',
      states: { off: { on: { press: 'on' } }, on: { on: { press: 'off' } } },
    });
    const isOff = (view) => view.process('lamp').matches('off');
    const roles = () => ({ lamp: role(lamp, { stimuli: [{ type: 'press' }] }) });
    export const spec = defineProtocol({ id: 'lamps', ...{ roles }, ${fields} });`;
  return written(`${name}/spec.ts`, code);
}

/** Fields with an invariant that the first step violates. */
export const staysDark =
  "properties: ({ invariant }) => ({ dark: invariant('it is dark', isOff) })";

/** The same for a lamp that nothing switches on, because its stimulus is missing. */
export const neverPressed = `${staysDark}, roles: () => ({ lamp: role(lamp) })`;

/** Fields with an invariant that holds. */
export const staysUp =
  "properties: ({ invariant }) => ({ up: invariant('it is up', (view) => view.process('lamp').alive) })";

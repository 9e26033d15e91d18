import type { StyleRules } from '../svg.ts';
import { fonts, palette } from '../theme.ts';

/** The colors of the picture, for each theme. */
export const networkColors = {
  light: Object.fromEntries(Object.entries(palette).map(([name, [light]]) => [name, light])),
  dark: Object.fromEntries(
    Object.entries<readonly [string, string?]>(palette).map(([name, [light, dark = light]]) => [
      name,
      dark,
    ]),
  ),
};

/**
 * The CSS rules of the picture. Classes select an element's hue: for hue 1, `f1` fills with the
 * solid color, `w1` with the pale one and `l1` with the line color; `s1` strokes with the line
 * color, and `t1` with the solid one. So a file with one theme needs no custom properties.
 */
export const networkRules: StyleRules = {
  text: `font-family: ${fonts.sans}; white-space: pre; fill: var(--ink)`,
  '.backdrop': 'fill: var(--bg)',
  '.b': 'font-weight: 650',
  '.m': `font-family: ${fonts.mono}`,
  '.mid': 'text-anchor: middle',
  '.end': 'text-anchor: end',
  '.icon': 'color: var(--ink)',
  '.soft': 'fill: var(--ink-2); color: var(--ink-2)',
  '.on': 'fill: var(--on-hue); color: var(--on-hue)',
  '.bad': 'fill: var(--fault); color: var(--fault)',
  '.inverse': 'fill: var(--plate); color: var(--plate)',
  '.clear': 'stroke: var(--plate); stroke-width: 4; stroke-linejoin: round; paint-order: stroke',
  ...Object.fromEntries(
    [0, 1, 2, 3, 4, 5, 6].flatMap((hue) => [
      [`.f${hue}`, `fill: var(--hue-${hue})`],
      [`.w${hue}`, `fill: var(--hue-${hue}-wash)`],
      [`.l${hue}`, `fill: var(--hue-${hue}-line)`],
      [`.s${hue}`, `stroke: var(--hue-${hue}-line)`],
      [`.t${hue}`, `stroke: var(--hue-${hue})`],
    ]),
  ),
  '.ground': 'fill: var(--plate); stroke: var(--line)',
  '.clearing': 'fill: var(--plate)',
  '.orbit': 'fill: none; stroke: var(--edge)',
  '.shape, .dashed': 'stroke-width: 1.5; stroke-linejoin: round',
  '.dashed': 'stroke-dasharray: 4 3',
  '.bare': 'stroke: none',
  '.seam, .aura': 'fill: none; stroke-width: 1.5; stroke-linejoin: round',
  '.aura': 'opacity: .45',
  '.mark circle': 'fill: var(--fault); stroke: var(--plate); stroke-width: 2',
  '.frost': 'fill: var(--ice-wash); stroke: var(--ice); stroke-width: 1.5; stroke-linejoin: round',
  '.iced, .glint': 'stroke: var(--ice); stroke-opacity: .55; stroke-width: 1.5',
  '.says rect': 'fill: var(--ink)',
  '.barrier': 'stroke: var(--ink); stroke-width: 4; stroke-linecap: round',
  '.frozen rect': 'fill: var(--ice)',
  '.kept rect': 'fill: var(--ok)',
  '.harm rect, .wall': 'fill: var(--fault)',
  '.groove, .drain, .tie, .spark, .strike': 'fill: none; stroke-linecap: round',
  '.groove': 'stroke: var(--line)',
  '.drain': 'stroke-dasharray: 1 2',
  '.spent': 'fill: var(--fault-wash); stroke: var(--fault); stroke-width: 1',
  '.strike, .spark': 'stroke: var(--fault); stroke-width: 1.75',
  '.vacant': 'fill: var(--line)',
  '.tie': 'stroke-width: 2; stroke-linejoin: round',
  '.dotted': 'stroke-dasharray: .1 6',
  '.lasso': 'fill-opacity: .14',
  '.rift': 'fill: none; stroke: var(--bg)',
  '.one-way': 'fill: none; stroke: var(--fault); stroke-width: 3; stroke-dasharray: 10 7',
  '.wire': 'fill: none',
  '.hollow': 'fill: var(--plate); stroke-width: 2.5',
  '.around': 'fill: none; pointer-events: all',
  '.tail, .channel, .says': 'pointer-events: none',
  '.pointed': 'display: none',
  '.envelope:hover + .pointed, .envelope:focus + .pointed': 'display: inline',
};

/**
 * The CSS animations of the picture. `--beat` is the travel time of a message. With reduced motion,
 * steps aren't animated.
 */
export const networkMotion = `@media (prefers-reduced-motion: no-preference) {
.faultline-in-flight .shape { transition: fill 240ms cubic-bezier(.2, 0, 0, 1), stroke 240ms cubic-bezier(.2, 0, 0, 1) }
.faultline-in-flight .drain { transition: stroke-dashoffset 240ms linear }
.faultline-in-flight .moves { animation: faultline-move var(--beat, 700ms) ease-in-out both }
.faultline-in-flight .bounces { animation: faultline-bounce var(--beat, 700ms) linear both }
.faultline-in-flight :is(.bounces, .moves:not(.traveler)) > .tail { animation: faultline-late var(--beat, 700ms) both }
.faultline-in-flight :has(> .fades) { animation: faultline-fade calc(1.4 * var(--beat, 700ms)) both }
.faultline-in-flight .fresh { animation: faultline-appear 240ms }
.faultline-in-flight .harmed .strike { stroke-dasharray: 1 2; animation: faultline-strike 240ms both }
.faultline-in-flight .harmed .lost + .datum { animation: faultline-late 480ms both }
@keyframes faultline-move { from { transform: translate(var(--x), var(--y)) } }
@keyframes faultline-bounce { from { transform: translate(var(--x), var(--y)) } 65% { transform: translate(var(--hit-x), var(--hit-y)); animation-timing-function: ease-out } }
@keyframes faultline-late { from, 60% { opacity: 0 } }
@keyframes faultline-appear { from { opacity: 0 } }
@keyframes faultline-fade { 60% { opacity: 1 } to { opacity: 0 } }
@keyframes faultline-strike { from { stroke-dashoffset: 1 } }
}
`;

import { describe, expect, it } from 'vitest';
import { networkColors, networkRules } from './network/network-style.ts';
import {
  arrowHead,
  element,
  escaped,
  numberText,
  pictureElement,
  pictureText,
  pointsText,
  roundedPath,
  styleSheet,
  svgText,
  textElement,
  themes,
  type Colour,
} from './svg.ts';

describe('svgText', () => {
  it('writes elements below each other, and what holds text on one line', () => {
    const text = element('text', { x: 1 }, ['a ', element('tspan', { class: 'b' }, ['b'])]);
    expect(svgText(element('g', { id: undefined }, [text, element('rect')]))).toBe(
      '<g>\n  <text x="1">a <tspan class="b">b</tspan></text>\n  <rect/>\n</g>\n',
    );
  });

  it('puts no space between the pieces of a text', () => {
    const pieces = ['a', 'b'].map((piece) => element('tspan', {}, [piece]));
    expect(svgText(element('text', {}, pieces))).toBe(
      '<text><tspan>a</tspan><tspan>b</tspan></text>\n',
    );
  });

  it('lets nothing of a label be markup', () => {
    const label = `</text><script>alert("1" + '2') && 3</script>`;
    const written = svgText(element('text', { 'data-name': label }, [label]));
    expect(written.match(/[<>]/g)).toHaveLength(4);
    expect(written).toContain('data-name="&lt;/text&gt;&lt;script&gt;alert(&quot;1&quot; + &#39;2');
  });
});

describe('escaped', () => {
  it.each([
    ['a\u0000b\u001bc', 'a\ufffdb\ufffdc'],
    ['\ud83d\ude00', '\ud83d\ude00'],
    ['\ud83d', '\ufffd'],
    ['\uffff', '\ufffd'],
    ['tab\there', 'tab\there'],
  ])('makes %j XML', (given, expected) => {
    expect(escaped(given)).toBe(expected);
  });
});

describe('numberText', () => {
  it('rounds to hundredths, and knows one zero', () => {
    expect([1 / 3, 2, -0.001, 10.005, 1e6].map(numberText)).toEqual([
      '0.33',
      '2',
      '0',
      '10.01',
      '1000000',
    ]);
  });
});

const picture = {
  kind: 'lamp',
  title: 'A lamp',
  description: 'It is "on" & bright.',
  width: 40,
  height: 20,
  rules: { '.bulb': 'fill: var(--warn)' },
  content: [
    element('circle', { class: 'bulb', cx: 10, cy: 10, r: 4 }),
    textElement('on', { x: 20, y: 14, kind: 'state', anchor: 'middle', size: 10 }),
  ],
};

describe('pictureText', () => {
  it('writes a document that says what it shows', () => {
    const text = pictureText(picture, { theme: 'light' });
    expect(text.split('\n').slice(0, 4)).toEqual([
      '<svg xmlns="http://www.w3.org/2000/svg" class="faultline-lamp" role="img" aria-labelledby="lamp-title lamp-description" width="40" height="20" viewBox="0 0 40 20">',
      '  <title id="lamp-title">A lamp</title>',
      '  <desc id="lamp-description">It is &quot;on&quot; &amp; bright.</desc>',
      '  <style>',
    ]);
    expect(text).toContain('.faultline-lamp .bulb { fill: #855600 }');
    expect(text).toContain(
      '<text x="20" y="14" class="state" text-anchor="middle" font-size="10" textLength="11.12" lengthAdjust="spacingAndGlyphs">on</text>',
    );
    expect(text.endsWith('</svg>\n')).toBe(true);
  });

  it('follows the system unless told otherwise', () => {
    expect(pictureText(picture)).toContain('prefers-color-scheme: dark');
    expect(pictureText(picture, { theme: 'dark' })).not.toContain('var(');
    // A page names the theme behind the file, which leads to these.
    expect(pictureText(picture)).toMatch(/<view id="light"\/>\n {2}<view id="dark"\/>\n<\/svg>/);
    expect(pictureText(picture, { theme: 'dark' })).not.toContain('<view');
  });

  it('takes ids that are free in the page', () => {
    const { attributes } = pictureElement(picture, { id: 'figure-2' });
    expect(attributes['aria-labelledby']).toBe('figure-2-title figure-2-description');
  });
});

const point = (x: number, y: number) => ({ x, y });

describe('arrowHead', () => {
  it('points the way of the arrow', () => {
    expect(arrowHead(point(0, 0), point(10, 0), 4)).toEqual([
      point(10, 0),
      point(6, 2),
      point(6, -2),
    ]);
    expect(pointsText(arrowHead(point(5, 0), point(5, 9), 6))).toBe('5,9 2,3 8,3');
  });

  it('points somewhere when there is no way', () => {
    expect(arrowHead(point(1, 1), point(1, 1), 2)[0]).toEqual(point(1, 1));
    expect(pointsText(arrowHead(point(1, 1), point(1, 1), 2))).toBe('1,1 -1,2 -1,0');
  });
});

describe('roundedPath', () => {
  it('rounds the corners', () => {
    expect(roundedPath([point(0, 0), point(20, 0), point(20, 20)], 5)).toBe(
      'M0 0 L15 0 Q20 0 20 5 L20 20',
    );
  });

  it('rounds less where there is little room', () => {
    expect(roundedPath([point(0, 0), point(4, 0), point(4, 20)], 5)).toBe(
      'M0 0 L2 0 Q4 0 4 2 L4 20',
    );
  });

  it('draws a straight line, and nothing of nothing', () => {
    expect(roundedPath([point(0, 0), point(4, 0)], 5)).toBe('M0 0 L4 0');
    expect(roundedPath([], 5)).toBe('');
  });
});

/**
 * Source: W3C, "Web Content Accessibility Guidelines 2.2", relative luminance and contrast ratio.
 */
function luminance(hex: string): number {
  const channels = [1, 3, 5].map((from) => parseInt(hex.slice(from, from + 2), 16) / 255);
  const [red = 0, green = 0, blue = 0] = channels.map((channel) =>
    channel <= 0.04045 ? channel / 12.92 : ((channel + 0.055) / 1.055) ** 2.4,
  );
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

function contrast(left: string, right: string): number {
  const [low = 0, high = 0] = [luminance(left), luminance(right)].sort((a, b) => a - b);
  return (high + 0.05) / (low + 0.05);
}

it.each(['.orbit', '.s0', '.s1'])('shows the line %s between processes in both themes', (line) => {
  const [, color = ''] = /stroke: var\(--(.+?)\)/.exec(networkRules[line] ?? '') ?? [];
  const { light, dark } = networkColors;
  expect(contrast(dark[color]!, dark.plate!)).toBeGreaterThanOrEqual(4.5);
  expect(contrast(light[color]!, light.plate!)).toBeGreaterThanOrEqual(3);
});

describe.each(['light', 'dark'] as const)('the %s theme', (name) => {
  const theme = themes[name];
  const colours = Object.keys(theme) as Colour[];
  const grounds = colours.filter((colour) => /^(surface|panel)$|-soft$/.test(colour));
  const signs = colours.filter((colour) => !grounds.includes(colour) && colour !== 'grid');
  const general = signs.filter((colour) => /^(ink|muted|line)$/.test(colour));

  it('can be read: every colour on the surface and on a panel', () => {
    const poor = signs.flatMap((sign) =>
      (['surface', 'panel'] as const)
        .filter((ground) => contrast(theme[sign], theme[ground]) < 4.5)
        .map((ground) => `${sign} on ${ground}`),
    );
    expect(poor).toEqual([]);
  });

  it('can be read: ink, and the colour of the same name, on what is soft', () => {
    const soft = grounds.filter((ground) => ground.endsWith('-soft'));
    const poor = soft.flatMap((ground) =>
      (['ink', 'muted', ground.replace('-soft', '')] as Colour[])
        .filter((sign) => contrast(theme[sign], theme[ground]) < 4.5)
        .map((sign) => `${sign} on ${ground}`),
    );
    expect([poor, general.length]).toEqual([[], 3]);
  });
});

describe('styleSheet', () => {
  const rules = { '.box, .lane': 'fill: var(--panel); stroke: var(--process-1)' };

  it('keeps its rules to the picture', () => {
    const sheet = styleSheet('.own', 'auto', rules);
    expect(sheet).toContain('.own .box, .own .lane { fill: var(--panel)');
    const selectors = sheet.replaceAll(/@media[^{]+\{/g, '').match(/[^{}\n]+(?=\{)/g) ?? [];
    expect(selectors).toHaveLength(6);
    expect(selectors.filter((selector) => !selector.includes('.own'))).toEqual([]);
  });

  it('follows the system, paper, and a page with a switch of its own', () => {
    const sheet = styleSheet('.own', 'auto', rules);
    expect(sheet).toContain('.own { --surface: #ffffff;');
    expect(sheet).toContain(
      '@media screen and (prefers-color-scheme: dark) { .own { --surface: #171a21;',
    );
    expect(sheet).toContain(
      ":is([data-theme='light'] .own, .own:has(> #light:target)) { --surface: #ffffff;",
    );
    expect(sheet).toContain(
      "@media screen { :is([data-theme='dark'] .own, .own:has(> #dark:target)) { --surface: #171a21;",
    );
  });

  it('has the colours themselves in one theme', () => {
    expect(styleSheet('.own', 'dark', rules)).toBe(
      '.own { max-width: 100%; height: auto }\n.own .box, .own .lane { fill: #1f232b; stroke: #85b8ff }\n',
    );
  });
});

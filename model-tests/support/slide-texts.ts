/** The texts of a slide, by scene, and the texts that overlap each other or leave the slide. */
export function slideTexts(svg: string) {
  const texts = textsIn(svg);
  const collisions = texts.filter(
    (one) =>
      one.x + one.width > 1280 ||
      one.y + one.height > 720 ||
      texts.some((other) => other !== one && overlaps(one, other)),
  );
  const titleLines = texts.filter(({ kind }) => kind === 'title');
  return {
    size: /viewBox="0 0 ([^"]*)"/.exec(svg)?.[1],
    title: titleLines.map(({ text }) => text).join(' '),
    fontSizeMin: Math.min(...texts.map(({ height }) => height)),
    scenes: svg
      .split('<g data-scene')
      .slice(1)
      .map((part) => textsIn(part).flatMap(({ kind, text }) => (kind === '' ? text : []))),
    collisions: collisions.map(({ text }) => text),
  };
}

type Text = ReturnType<typeof textsIn>[number];

function overlaps(one: Text, other: Text): boolean {
  const startsBeforeEnd = (first: Text, second: Text) =>
    first.x < second.x + second.width && first.y < second.y + second.height;
  return startsBeforeEnd(one, other) && startsBeforeEnd(other, one);
}

function textsIn(svg: string) {
  return [...svg.matchAll(/<text( [^>]*)>([^<]*)</g)].map(([, attributes = '', text = '']) => {
    const valueOf = (name: string) => new RegExp(` ${name}="([^"]*)"`).exec(attributes)?.[1] ?? '';
    const [x = 0, y = 0, width = 0, height = 0] = ['x', 'y', 'textLength', 'font-size'].map(
      (name) => Number(valueOf(name)),
    );
    const left = valueOf('text-anchor') === 'middle' ? x - width / 2 : x;
    const box = { x: left, y: y - 0.8 * height, width, height };
    return { ...box, kind: valueOf('class'), text: text.replaceAll('&#39;', "'") };
  });
}

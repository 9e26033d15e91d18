/**
 * The texts of a slide, by scene, and the texts that overlap each other or leave the slide.
 *
 * @param margin - The distance that texts must keep from the right edge.
 */
export function slideTexts(svg: string, margin = 0) {
  const texts = textsIn(svg);
  const collisions = texts.filter(
    (one) =>
      one.x + one.width > 1280 - margin ||
      one.y + one.height > 720 ||
      texts.some((other) => other !== one && overlaps(one, other)),
  );
  const titleLines = texts.filter(({ kind }) => kind === 'title');
  return {
    size: /viewBox="0 0 ([^"]*)"/.exec(svg)?.[1],
    title: titleLines.map(({ text }) => text).join(' '),
    fontSizeMin: Math.min(...texts.map(({ size }) => size)),
    scenes: svg
      .split('<g data-scene')
      .slice(1)
      .map((part) => textsIn(part).flatMap(({ kind, text }) => (kind === '' ? text : []))),
    collisions: collisions.map(({ text }) => text),
  };
}

/** The messages of each scene of a slide: their name, and what becomes of each arrow. */
export function slideMessages(svg: string): readonly (readonly string[])[] {
  const inGroup = (group: string) => {
    const fates = [...group.matchAll(/class="arrow (\w+)"/g)].map(([, fate]) => fate);
    return `${textsIn(group)[0]?.text}: ${fates.join(' ')}`;
  };
  const scenes = svg.split('<g data-scene').slice(1);
  return scenes.map((scene) => scene.split('<g class="messages"').slice(1).map(inGroup));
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
    // The name of a message is turned by 90 degrees.
    const turned = { x: x - 0.8 * height, y: y - width / 2, width: height, height: width };
    const isTurned = valueOf('class') === 'message';
    return {
      ...(isTurned ? turned : box),
      size: height,
      kind: valueOf('class'),
      text: text.replaceAll('&#39;', "'"),
    };
  });
}

// A TypeDoc plugin for our own reference: groups the exports of a module by the comments between
// them, such as `// Check it.`, in the order in which they are written. It leaves out the types
// that only describe drawings.
import { readFileSync } from 'node:fs';
import { Converter, ReflectionGroup, ReflectionKind } from 'typedoc';

const drawingFiles = /\/report\/(?:spacetime\/diagram|state-graph\/merge-states)\.ts$/;

export function load(app) {
  const files = new Map();
  const drawingTypes = [];
  app.converter.on(Converter.EVENT_CREATE_DECLARATION, (context, reflection) => {
    const [declaration] = context.getSymbolFromReflection(reflection)?.declarations ?? [];
    const file = declaration?.getSourceFile().fileName ?? '';
    if (reflection.kindOf(ReflectionKind.Module)) files.set(reflection, file);
    else if (reflection.parent.kindOf(ReflectionKind.Module) && drawingFiles.test(file)) {
      drawingTypes.push(reflection);
    }
  });
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    for (const type of drawingTypes) project.removeReflection(type);
  });
  // After TypeDoc has made its own groups, by kind.
  app.converter.on(Converter.EVENT_RESOLVE_END, () => files.forEach(groupByTask), -500);
}

function groupByTask(file, module) {
  const [, ...parts] = readFileSync(file, 'utf8').split(/^\/\/ (.*)\.$/m);
  if (parts.length === 0) return;
  const left = new Map(module.children.map((child) => [child.name, child]));
  module.groups = [];
  for (let at = 0; at < parts.length; at += 2) {
    const group = new ReflectionGroup(parts[at], module);
    const names = parts[at + 1].replaceAll(/from '.*'|\w+ as /g, '').match(/\w+/g);
    const children = [...new Set(names)].flatMap((name) => left.get(name) ?? []);
    const isType = (child) => child.kindOf([ReflectionKind.Interface, ReflectionKind.TypeAlias]);
    group.children = children.sort((one, other) => isType(one) - isType(other));
    if (children.length > 0) module.groups.push(group);
  }
}

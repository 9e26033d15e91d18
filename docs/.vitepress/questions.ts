// The site lists courses and protocols as the lab does. Its generated pages may not import from
// `src`.
export { courses, linkOfStep, questions } from '../../src/traces/lessons/courses.ts';

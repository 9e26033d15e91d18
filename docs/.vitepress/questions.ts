// The site lists protocols as the front page of the lab does. Its generated pages may not import from `src`.
export { questions } from '../../src/lessons/courses.ts';

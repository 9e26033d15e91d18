// A module of its own, so that the lab loads only this function of the library, and only on demand.
export { zipSync } from 'fflate';

// A worker thread that expands states for a parallel search. See `roundScript`.
import { parentPort } from 'node:worker_threads';
import { roundWorker } from '../searches/plain/round-worker.ts';

parentPort?.on('message', roundWorker().run);

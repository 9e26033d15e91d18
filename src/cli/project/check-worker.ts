// The process that checks one machine or protocol of a folder.
import '../load/processes/guarded-child.ts';
import '../main.ts';

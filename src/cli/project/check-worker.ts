// The process that checks one machine or protocol of a folder.
import '../pool/guarded-child.ts';
import '../main.ts';

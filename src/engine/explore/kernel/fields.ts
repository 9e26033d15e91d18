import type { usize } from './words.ts';

/*
 * Where things are in the memory of a search, in bytes. A pointer is an address divided by 64, so that 31 bits are enough
 * for 128 GiB.
 */

/* The tables of a system at fixed addresses, see `SlotTables`. */
/** Points to the part of the hash for each slot value. */
export const ZOBRIST: usize = 16;
/** Points to the run of moves of each slot value. */
export const RUNS: usize = 20;
/** Points to the operators that deliver the heads of channels. */
export const HEADS: usize = 24;
/** Points to the start of each slot in the three tables above. */
export const SLOT_BASE: usize = 28;
/** Points to the runs of moves, see `Arena`. */
export const MOVES: usize = 32;
/** Points to the first page of each operator. */
export const OPERATOR_BASE: usize = 36;
/** Points to the pages of all operators. */
export const DIRECTORY: usize = 40;
/** Points to the results in the pages. */
export const CELLS: usize = 44;
/** Points to the packing of a state: {@link SLOTS}. */
export const PACKING: usize = 48;
/** Points to the sources of moves: {@link FEED}. */
export const OWNERS: usize = 52;
/** The number of sources. */
export const OWNER_COUNT: usize = 56;

/* A packing. It begins with the bytes of a state. */
/** The number of slots. */
export const SLOT_COUNT: usize = 4;
/** Each slot begins with the place of its word in the state. */
export const SLOTS: usize = 8;
/** The number of bits to the right of a slot. */
export const SHIFT: usize = 4;
/** The bits of a slot, moved to the right. */
export const MASK: usize = 8;
/** The length of a slot in a packing. */
export const SLOT_BYTES = 12;

/* A source of moves. It begins with its slot. */
/** The fifo channel that delivers to the slot, or -1. */
export const FEED: usize = 4;
/** Whether to skip moves that change nothing. */
export const SKIPS_UNCHANGED: usize = 8;
/** The length of a source. */
export const OWNER_BYTES = 12;

/* A run: the moves of one slot value, see `Arena`. It begins with its end, and the moves follow these fields. */
/** The number of its moves. */
export const MOVE_COUNT: usize = 4;
/** The number of its stuttering steps, which aren't listed. */
export const STUTTER_COUNT: usize = 8;
/** Bits for the slots that its moves read or change, plus 1 if a move makes progress. */
export const RUN_TOUCHES: usize = 12;
/** The length of these fields. */
export const RUN_BYTES = 16;

/* A move. It begins with the new value of its slot, and its effects follow these fields. */
/** The number of its action. */
export const MOVE_ACTION: usize = 4;
/** Twice the number of its effects, plus 1 if it makes progress. */
export const MOVE_EFFECTS: usize = 8;
/** How its new value changes the hash. */
export const MOVE_HASH: usize = 12;
/** Bits for the slots that it reads or changes. */
export const MOVE_TOUCHES: usize = 16;
/** The length of these fields. */
export const MOVE_BYTES = 20;

/* An effect of a move on another slot. It begins with that slot. */
/** The operator that is applied to the slot. */
export const EFFECT_OPERATOR: usize = 4;
/** The length of an effect. */
export const EFFECT_BYTES = 8;

/* A cell: the result of an operator for one value. It begins with the new value. */
/** How the new value changes the hash. */
export const CELL_HASH: usize = 4;

/* The move that has led to a state, as far as its successors need it: its origin. 0 if that isn't known. */
/** The bits of the move's source: 1 for the first one. The other bits are those of the slots that it reads or changes. */
export const SOURCE_MASK = 255;
/** In a store, the hash of the state follows its origin. */
export const ORIGIN_HASH: usize = 4;

/* A buffer of successors, see `Successors`. */
/** Points to the states. */
export const WORDS: usize = 0;
/** Points to the hash of each state. */
export const HASHES: usize = 4;
/** Points to the action that leads to each state. */
export const ACTIONS: usize = 8;
/** Points to the state before each state. */
export const PARENTS: usize = 12;
/** Points to the index of each state after a lookup. */
export const INDICES: usize = 16;
/** Points to the origin of each state: {@link SOURCE_MASK}. */
export const ORIGINS: usize = 52;
/** The number of states for which there is room. */
export const CAPACITY: usize = 20;
/** The number of states. */
export const COUNT: usize = 24;
/** The number of actions that the last expansion found enabled. */
export const GENERATED: usize = 28;
/** The number of successors that it left out, because they were visited recently. */
export const DROPPED: usize = 32;
/** Whether one of the actions makes progress. */
export const IS_PROGRESS: usize = 36;
/** What `expand` needs when it returns {@link IS_MISSING}: an operator, or `~slot` for the run of a slot. */
export const MISSING: usize = 40;
/** The value of the slot for which it needs this. */
export const MISSING_VALUE: usize = 44;
/** The number of new states outside the constraint that the last insertion left out. */
export const OUTSIDE_COUNT: usize = 56;

/* A store of states, see `StateStore`. */
/** Points to the hash table. */
export const TABLE: usize = 0;
/** The number of its entries, a power of two. */
export const TABLE_LENGTH: usize = 4;
/**
 * Points to four pointers for each segment: to its states, and to their parents and origins or 0. Each origin is followed by
 * the hash of the state.
 */
export const SEGMENTS: usize = 8;
/** A segment has two to the power of this many states. */
export const STATE_BITS: usize = 12;
/** The number of stored states. */
export const STORED: usize = 16;
/** Points to the packing of the stored states. */
export const STORE_PACKING: usize = 20;
/** The free entry at which the last lookup ended. */
export const FREE: usize = 24;

/* A segment of a store. It begins with the pointer to its states. */
/** Points to their parents. */
export const SEGMENT_PARENTS: usize = 4;
/** Points to their origins. */
export const SEGMENT_ORIGINS: usize = 8;

/* The part of a thread in a round, see `Round`. */
/** Points to the new states of all threads, each with its first parent and its hash. */
export const ARRIVALS: usize = 0;
/** The hash, counted from the end of the state. */
export const ARRIVAL_HASH: usize = 4;
/** The bytes of the parent and the hash. */
export const ARRIVAL_BYTES = 8;
/** Points to a log. */
export const LOG: usize = 4;
/** The place for the next new state of this thread. */
export const ARRIVAL: usize = 8;
/** The number of notes in the log. */
export const LOGGED: usize = 12;

/* A note in a log: a new state got a parent. It begins with the state's number among the arrivals. */
/** The place of the state in the hash table. */
export const NOTE_PLACE: usize = 4;
/** The index of the parent. */
export const NOTE_PARENT: usize = 8;
/** The origin of the state: {@link SOURCE_MASK}. */
export const NOTE_ORIGIN: usize = 12;
/** The length of a note. */
export const NOTE_BYTES = 16;
/** The parent in the last note of a log. */
export const LAST = 0x7fffffff;

/* The results of tests, see `TestTable`. It begins with the bytes of the first readings. */
/** Points to the readings for the first code. */
export const READINGS: usize = 4;
/** Points to the readings for the second code. */
export const SECOND_READINGS: usize = 8;
/** The bytes of these. */
export const SECOND_BYTES: usize = 12;
/** Points to an entry for each result: {@link RESULT_VALUE}. */
export const RESULTS: usize = 16;
/** The number of entries for results, minus one. */
export const RESULTS_MASK: usize = 20;

/* An entry for a result. It begins with the first code plus one. */
/** The second code. */
export const RESULT_SECOND: usize = 4;
/** The result. */
export const RESULT_VALUE: usize = 8;
/** The length of an entry. */
export const RESULT_BYTES = 12;

/* A reading begins like a slot in a packing. */
/** Points to the class of each value. */
export const CLASSES: usize = 12;
/** The number of bits to the right of the class in the code. */
export const CLASS_SHIFT: usize = 16;
/** The length of a reading. */
export const READING_BYTES = 20;

/* What sorts interchangeable processes, see `CanonicalOrder`. They are numbered from 0, group by group. */
/** The number of these processes. */
export const MEMBER_COUNT: usize = 0;
/** Points to the end of each one's group. */
export const GROUP_ENDS: usize = 4;
/** Points to a list for each slot: for each value, 1 if it is known, and what it adds to the color of each process. */
export const MARKS: usize = 8;
/** Points to a pointer for each pair of them, or 0: to a list for each slot, with the image of each value plus one. */
export const EXCHANGES: usize = 12;
/** Points to room for their colors. */
export const COLORS: usize = 16;
/** Points to room for the slots of three states. */
export const VALUES: usize = 20;

/* The list of a slot, see `SlotLists`. It begins with a pointer. */
/** The number of values for which it has room. */
export const LIST_LENGTH: usize = 4;
/** The slot that its images belong to. */
export const LIST_TARGET: usize = 8;
/** The length of these fields. */
export const LIST_BYTES = 12;

/** The state satisfies the constraint. */
export const INSIDE = 1;
/** It does, and no test finds anything. */
export const QUIET = 2;
/** It doesn't, and no test finds anything. */
export const OUTSIDE = 3;

/** An entry without a result. */
export const UNKNOWN = -1;

/** `expand` returns this if a table lacks an entry. */
export const IS_MISSING = -1;
/** `expand` returns this if the buffer is too small. */
export const NEEDS_ROOM = -2;

/** A cache of recently visited states has one entry more than this. So many fit into the processor's cache. */
export const RECENT_MASK = 0xffff;

import type { usize } from './words.ts';

/*
 * Where things are in the memory of a search, in bytes. A pointer is an address divided by 64, so
 * that 31 bits are enough for 128 GiB.
 */

/* The tables of a system at fixed addresses, see `SlotTables`. */
/** Points to the table of each slot value's contribution to the hash of a state. */
export const ZOBRIST: usize = 16;
/** Points to the table that gives, for each slot value, the position of its list of moves. */
export const RUNS: usize = 20;
/** Points to the table of the operators that remove the first message from each channel. */
export const HEADS: usize = 24;
/** Points to the index at which each slot starts in the tables `ZOBRIST`, `RUNS` and `HEADS`. */
export const SLOT_BASE: usize = 28;
/**
 * Points to the encoded moves, which are the precomputed steps from each slot value: see `Arena`.
 */
export const MOVES: usize = 32;
/** Points to the index of each operator's first page in `DIRECTORY`. */
export const OPERATOR_BASE: usize = 36;
/** Points to the directory of the pages that hold the operators' results. */
export const DIRECTORY: usize = 40;
/** Points to the results of all operators, in pages of 32. */
export const CELLS: usize = 44;
/** Points to the description of how slots are packed into a state: see {@link SLOTS}. */
export const PACKING: usize = 48;
/** Points to the list of the sources of moves, such as processes and channels: see {@link FEED}. */
export const OWNERS: usize = 52;
/** The number of sources of moves. */
export const OWNER_COUNT: usize = 56;

/**
 * The fields of a packing, which says where each slot is in a state. The first field is the size of
 * a state in bytes.
 */
/** The number of slots. */
export const SLOT_COUNT: usize = 4;
/**
 * The start of the entries for the slots. Each entry begins with the byte offset of the slot's word
 * in a state.
 */
export const SLOTS: usize = 8;
/** The position of a slot's lowest bit in its word. */
export const SHIFT: usize = 4;
/** The bit mask for a slot's value, after shifting it down. */
export const MASK: usize = 8;
/** The size of one slot's entry in a packing. */
export const SLOT_BYTES = 12;

/** The fields of a source of moves, such as a process. The first field is its slot. */
/** The slot of the fifo channel that delivers to this source, or -1. */
export const FEED: usize = 4;
/** Whether to skip moves that change nothing. */
export const SKIPS_UNCHANGED: usize = 8;
/** The size of the entry for one source of moves. */
export const OWNER_BYTES = 12;

/**
 * The header of a run, which is the list of moves of one slot value: see `Arena`. The first field
 * is the end of the run, and the moves follow the header.
 */
/** The number of moves in a run. */
export const MOVE_COUNT: usize = 4;
/** The number of stuttering steps from a slot value. They aren't listed among its moves. */
export const STUTTER_COUNT: usize = 8;
/**
 * A bit mask of the slots that a run's moves read or change. The lowest bit is set if a move makes
 * progress.
 */
export const RUN_TOUCHES: usize = 12;
/** The size of a run's header. */
export const RUN_BYTES = 16;

/**
 * The header of a move. The first field is the new value of its slot, and its effects follow the
 * header.
 */
/** The number of a move's action. */
export const MOVE_ACTION: usize = 4;
/** Twice the number of a move's effects, plus 1 if the move makes progress. */
export const MOVE_EFFECTS: usize = 8;
/** The value to XOR into the hash for the change of the move's own slot. */
export const MOVE_HASH: usize = 12;
/** A bit mask of the slots that a move reads or changes. */
export const MOVE_TOUCHES: usize = 16;
/** The size of a move's header. */
export const MOVE_BYTES = 20;

/** The fields of a move's effect on another slot. The first field is that slot. */
/** The operator that is applied to the slot. */
export const EFFECT_OPERATOR: usize = 4;
/** The size of an effect. */
export const EFFECT_BYTES = 8;

/**
 * The fields of a cell, which holds the result of an operator for one slot value. The first field
 * is the new value.
 */
/** The value to XOR into the hash for this change of the slot. */
export const CELL_HASH: usize = 4;

/**
 * The *origin* of a state summarizes the move that led to it, so that expanding the state can skip
 * commuting moves. 0 means unknown.
 */
/**
 * The bits of an origin that hold the number of the move's source, counted from 1. The other bits
 * are a mask of the slots that the move reads or changes.
 */
export const SOURCE_MASK = 255;
/** The offset of a stored state's hash, which follows its origin. */
export const ORIGIN_HASH: usize = 4;

/** The header of a buffer of successors: see `Successors`. */
/** Points to the packed successor states. */
export const WORDS: usize = 0;
/** Points to the hash of each state. */
export const HASHES: usize = 4;
/** Points to the action that leads to each state. */
export const ACTIONS: usize = 8;
/** Points to the index of each state's parent. */
export const PARENTS: usize = 12;
/** Points to the index of each state after a lookup. */
export const INDICES: usize = 16;
/** Points to a summary of the move that led to each state: see {@link SOURCE_MASK}. */
export const ORIGINS: usize = 52;
/** The number of states for which the buffer has room. */
export const CAPACITY: usize = 20;
/** The number of states in the buffer. */
export const COUNT: usize = 24;
/** The number of actions that the last expansion found enabled. */
export const GENERATED: usize = 28;
/**
 * The number of successors that the last expansion left out, because they were visited recently.
 */
export const DROPPED: usize = 32;
/** Whether the last expansion found an action that makes progress. */
export const IS_PROGRESS: usize = 36;
/**
 * The table entry that is missing when `expand` returns {@link IS_MISSING}: an operator, or `~slot`
 * for the moves of a slot.
 */
export const MISSING: usize = 40;
/** The slot value for which the table entry is missing. */
export const MISSING_VALUE: usize = 44;
/** The number of new states outside the constraint that the last insertion left out. */
export const OUTSIDE_COUNT: usize = 56;

/** The header of a store of states: see `StateStore`. */
/** Points to the hash table. */
export const TABLE: usize = 0;
/** The number of entries in the hash table, a power of two. */
export const TABLE_LENGTH: usize = 4;
/**
 * Points to the list of segments, with four integers for each. They point to the segment's states,
 * parents and origins. The last two may be 0.
 */
export const SEGMENTS: usize = 8;
/** The base-2 logarithm of the number of states in a segment. */
export const STATE_BITS: usize = 12;
/** The number of stored states. */
export const STORED: usize = 16;
/** Points to the description of how slots are packed into the stored states. */
export const STORE_PACKING: usize = 20;
/** The empty hash table entry at which the last lookup ended. */
export const FREE: usize = 24;

/** The fields of a segment of the store. The first field points to its states. */
/** Points to the parents of a segment's states. */
export const SEGMENT_PARENTS: usize = 4;
/** Points to the origin and the hash of each of a segment's states: see {@link SOURCE_MASK}. */
export const SEGMENT_ORIGINS: usize = 8;

/** The fields that each thread has while several threads expand states together: see `Round`. */
/**
 * Points to the *arrivals*: the new states that all threads have found in this round, each followed
 * by its first parent and its hash.
 */
export const ARRIVALS: usize = 0;
/** The offset of a new state's hash, counted from the end of the state. */
export const ARRIVAL_HASH: usize = 4;
/** The size of the parent and the hash that follow each new state. */
export const ARRIVAL_BYTES = 8;
/** Points to the thread's log of the parents that it has assigned to new states. */
export const LOG: usize = 4;
/** The index in `ARRIVALS` for this thread's next new state. */
export const ARRIVAL: usize = 8;
/** The number of entries in the thread's log. */
export const LOGGED: usize = 12;

/**
 * The fields of a log entry, which says that a new state got a parent. The first field is the
 * state's index in `ARRIVALS`.
 */
/** The place of the state in the hash table. */
export const NOTE_PLACE: usize = 4;
/** The index of the parent. */
export const NOTE_PARENT: usize = 8;
/** The move that led to the state: see {@link SOURCE_MASK}. */
export const NOTE_ORIGIN: usize = 12;
/** The size of a log entry. */
export const NOTE_BYTES = 16;
/** The parent index that marks the end of a log. */
export const LAST = 0x7fffffff;

/**
 * The header of the cached test results: see `TestTable`. The first field is the size of the list
 * that `READINGS` points to.
 */
/** Points to the list of slots that form the first integer of the cache key. */
export const READINGS: usize = 4;
/** Points to the list of slots that form the second integer of the cache key. */
export const SECOND_READINGS: usize = 8;
/** The size of the list that `SECOND_READINGS` points to. */
export const SECOND_BYTES: usize = 12;
/** Points to the hash table of cached results: see {@link RESULT_VALUE}. */
export const RESULTS: usize = 16;
/** The number of entries in the hash table of results, minus one. */
export const RESULTS_MASK: usize = 20;

/** The fields of a cached result. The first field is the first integer of the key, plus one. */
/** The second integer of the key. */
export const RESULT_SECOND: usize = 4;
/** The cached result: `INSIDE`, `QUIET` or `OUTSIDE`. */
export const RESULT_VALUE: usize = 8;
/** The size of the entry for a cached result. */
export const RESULT_BYTES = 12;

/**
 * The fields of a reading, which adds one slot to a cache key. It begins with the same fields as a
 * slot's entry in a packing.
 */
/**
 * Points to the class of each slot value. Values that no test distinguishes have the same class.
 */
export const CLASSES: usize = 12;
/** The bit position of the slot's class in the cache key. */
export const CLASS_SHIFT: usize = 16;
/** The size of one slot's entry in the lists `READINGS` and `SECOND_READINGS`. */
export const READING_BYTES = 20;

/**
 * The tables for sorting interchangeable processes under symmetry: see `CanonicalOrder`. These
 * processes are numbered from 0, group by group.
 */
/** The number of interchangeable processes. */
export const MEMBER_COUNT: usize = 0;
/**
 * Points to a list that has, for each interchangeable process, the index after the last process of
 * its group.
 */
export const GROUP_ENDS: usize = 4;
/**
 * Points to a table for each slot. For each slot value, it has 1 if the value is known, and then
 * the value's contribution to the color (sort key) of each process.
 */
export const MARKS: usize = 8;
/**
 * Points to one pointer for each pair of interchangeable processes, or 0. That points to a table
 * for each slot, which maps each value to its value after swapping the pair, plus one.
 */
export const EXCHANGES: usize = 12;
/** Points to scratch space for the color (sort key) of each process. */
export const COLORS: usize = 16;
/** Points to scratch space for the slots of three states. */
export const VALUES: usize = 20;

/**
 * The header of a slot's table for symmetry: see `SlotLists`. The first field points to its
 * entries.
 */
/** The number of slot values for which the table has room. */
export const LIST_LENGTH: usize = 4;
/** The slot to which this slot's value moves when the processes are swapped. */
export const LIST_TARGET: usize = 8;
/** The size of the header of a slot's table. */
export const LIST_BYTES = 12;

/** A cached test result: the state satisfies the constraint, and the other tests haven't run. */
export const INSIDE = 1;
/** A cached test result: the state satisfies the constraint, and no test matches it. */
export const QUIET = 2;
/** A cached test result: the state is outside the constraint, and no test matches it. */
export const OUTSIDE = 3;

/** Marks a table entry that hasn't been computed. */
export const UNKNOWN = -1;

/** `expand` returns this if a table lacks an entry. */
export const IS_MISSING = -1;
/** `expand` returns this if the buffer is too small. */
export const NEEDS_ROOM = -2;

/**
 * The size of the cache of recently visited states, minus one. That many states fit into the
 * processor's cache.
 */
export const RECENT_MASK = 0xffff;

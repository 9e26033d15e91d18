/** The value of a column in one row. */
export type Cell = string | number | boolean | null;

/** The columns of a row. A column that is left out is null. */
export type Fields = Readonly<Record<string, Cell>>;

/**
 * Every statement that a table accepts.
 *
 * @typeParam Columns - The type of a row, such as `{ owner: string | null; until: number }`.
 */
export type TableRequest<Columns extends object = Fields> =
  | Read<RowId>
  | SelectRows<Columns>
  | Insert<Columns, RowId>
  | Update<Columns, RowId>
  | UpdateRows<Columns>
  | DeleteRow<Columns, RowId>
  | DeleteRows<Columns>
  | (string extends keyof Columns
      ? WithAnySet<Update<Columns, RowId>> | WithAnySet<UpdateRows<Columns>>
      : never);

/** An update whose `set` can also be `undefined`, as it can in a `TableRequest<Job>`. */
type WithAnySet<Statement> = Omit<Statement, 'set'> & { readonly set?: UntypedFields[string] };

/**
 * Every reply of a table.
 *
 * @typeParam Columns - The type of a row.
 * @typeParam Id - The type of `row` in your statements, which their replies repeat.
 */
export type TableResponse<Columns extends object = Fields, Id extends RowId = string> =
  | Row<Columns, Id>
  | SelectedRows<Columns>
  | (Changed<Columns, Id> & { readonly rows?: never })
  | (ChangedRows<Columns> & { readonly row?: never; readonly fields?: never });

/** The value of the column `id`. */
export type RowId = string | number;

/**
 * Tests of one column, all of which must be true. As in SQL, they are false for a column that is
 * null.
 */
export interface ColumnTest<Value = Cell> {
  /** `<>`, or `is not null` for `null`. */
  readonly ne?: Value | null;
  readonly lt?: Bound<Value>;
  readonly lte?: Bound<Value>;
  readonly gt?: Bound<Value>;
  readonly gte?: Bound<Value>;
}

type Bound<Value> = Value extends number ? number : Value extends string ? string : never;

/** What a row has to contain: `{ owner: null, until: { lt: 5 } }`. `null` means `is null`. */
export type RowCondition<Columns extends object = Fields> = string extends keyof Columns
  ? UntypedFields
  : WantedColumns<Columns>;

// In a list that a function returns, TypeScript gives each object the keys of the others, as
// `undefined`. A check refuses a message that really contains `undefined`.
type WantedColumns<Columns> = {
  readonly [Name in (keyof Columns & string) | 'id']?:
    Wanted<Name extends keyof Columns ? Columns[Name] : RowId> | undefined;
};

type Wanted<Value> = Value | null | ColumnTest<Value>;

/**
 * A condition in a statement. If the columns have no types, you can read its values without a test
 * for `undefined`.
 */
type Where<Columns extends object> = string extends keyof Columns
  ? | Readonly<Record<string, Wanted<Columns[keyof Columns]>>>
    | (WantedColumns<Columns> & UntypedFields)
  : WantedColumns<Columns>;

// oxlint-disable-next-line typescript/no-explicit-any -- Only `any` accepts `undefined` and can be read as a cell.
type UntypedFields = Readonly<Record<string, any>>;

/** A statement can have a number, which its answer repeats. */
export interface CallNumber {
  readonly call?: number;
}

/** A statement with a `where` clause. */
export interface Conditional<Columns extends object = Fields> extends CallNumber {
  /**
   * What the row has to contain. One of several is enough. Left out: the statement is
   * unconditional.
   */
  readonly where?: Where<Columns> | readonly Where<Columns>[];
}

/** `select * … where id = row` */
export interface Read<Id extends RowId = string> extends CallNumber {
  readonly type: 'read';
  readonly row: Id;
}

/** The answer to {@link Read}: `null` if there is no such row. */
export interface Row<
  Columns extends object = Fields,
  Id extends RowId = string,
> extends CallNumber {
  readonly type: 'row';
  readonly row: Id;
  readonly fields: Columns | null;
}

/** `select * … where … order by … limit …` */
export interface SelectRows<Columns extends object = Fields> extends Conditional<Columns> {
  readonly type: 'select';
  /**
   * A column or `id`, or a list such as `['due', 'id']`. Null is the greatest value, and ties come
   * in any order. Without it, all rows come in any order, and a `limit` is an error.
   */
  readonly orderBy?: (keyof Columns & string) | 'id' | readonly ((keyof Columns & string) | 'id')[];
  /** Whether every column of `orderBy` is in descending order. */
  readonly descending?: boolean;
  readonly limit?: number;
}

/** The answer to {@link SelectRows}. */
export interface SelectedRows<Columns extends object = Fields> extends CallNumber {
  readonly type: 'rows';
  /** Each `row` is text, also for a numeric id. */
  readonly rows: readonly { readonly row: string; readonly fields: Columns }[];
  /** Present if the statement has no `orderBy`. */
  readonly unordered?: true;
}

/** `insert … on conflict do nothing` */
export interface Insert<
  Columns extends object = Fields,
  Id extends RowId = string,
> extends CallNumber {
  readonly type: 'insert';
  readonly row: Id;
  readonly fields: string extends keyof Columns ? Columns : Partial<Columns>;
}

/** `update … set … where id = row and …`. It needs `set`, `add` or both. */
export interface Update<
  Columns extends object = Fields,
  Id extends RowId = string,
> extends Conditional<Columns> {
  readonly type: 'update';
  readonly row: Id;
  /** `set column = value`. */
  readonly set?: (string extends keyof Columns ? UntypedFields : Written<Columns>) | undefined;
  /** `set column = column + amount`. A column that is null stays null. */
  readonly add?: string extends keyof Columns ? Readonly<Record<string, number>> : Amounts<Columns>;
  /** Whether the answer contains the changed row: `returning *`. */
  readonly returning?: boolean;
}

type Written<Columns> = { readonly [Name in keyof Columns]?: Columns[Name] | undefined };

type Amounts<Columns> = {
  readonly [Name in keyof Columns]?:
    (Columns[Name] & number extends never ? never : number) | undefined;
};

/** `delete … where id = row and …` */
export interface DeleteRow<
  Columns extends object = Fields,
  Id extends RowId = string,
> extends Conditional<Columns> {
  readonly type: 'delete';
  readonly row: Id;
}

/**
 * The answer to {@link Insert}, {@link Update} and {@link DeleteRow}: how many rows have changed.
 */
export interface Changed<
  Columns extends object = Fields,
  Id extends RowId = string,
> extends CallNumber {
  readonly type: 'changed';
  readonly row: Id;
  readonly count: 0 | 1;
  /** The row after an update with `returning` that has changed it. */
  readonly fields?: Columns;
}

/** `update … set … where …`, for all rows that match. */
export type UpdateRows<Columns extends object = Fields> = Omit<Update<Columns>, 'row'> &
  Required<Pick<Conditional<Columns>, 'where'>>;

/** `delete … where …`, for all rows that match. */
export type DeleteRows<Columns extends object = Fields> = Omit<DeleteRow<Columns>, 'row'> &
  Required<Pick<Conditional<Columns>, 'where'>>;

/** The answer to {@link UpdateRows} and {@link DeleteRows}. */
export interface ChangedRows<Columns extends object = Fields> extends CallNumber {
  readonly type: 'changed';
  readonly count: number;
  /** The changed rows after an update with `returning`, in any order. */
  readonly rows?: SelectedRows<Columns>['rows'];
}

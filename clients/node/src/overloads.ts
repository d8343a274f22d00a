// Lets editors mark a call as deprecated if one of its guards may be undefined. Overloads in JSDoc would lose their
// comments in the declarations. The plain form comes last, because types such as Parameters use the last one.

/** The options O of the type Known, in which no fence, revision or condition is written that may be undefined. */
export type Filled<O, Known> = Known & {
  [K in keyof O]: K extends "signal" | "size" ? unknown : K extends keyof Known ? NonNullable<Known[K]> : never;
};

declare module "./values.js" {
  interface Values {
    get<O>(key: string, options?: Filled<O, ReadOptions>): Promise<Value | undefined>;
    /** @deprecated An option may be undefined, and then has no effect. */
    get(key: string, options?: ReadOptions): Promise<Value | undefined>;

    list<O>(prefix?: string, options?: Filled<O, ReadOptions>): Promise<Listing>;
    /** @deprecated An option may be undefined, and then has no effect. */
    list(prefix?: string, options?: ReadOptions): Promise<Listing>;

    pages<O>(prefix?: string, options?: Filled<O, PageOptions>): AsyncGenerator<Listing, void>;
    /** @deprecated An option may be undefined, and then has no effect. */
    pages(prefix?: string, options?: PageOptions): AsyncGenerator<Listing, void>;

    put<O>(key: string, value: string | Uint8Array, conditions?: Filled<O, Conditions>): Promise<bigint>;
    /** @deprecated An option may be undefined, and then has no effect. */
    put(key: string, value: string | Uint8Array, conditions?: Conditions): Promise<bigint>;

    update<O>(key: string, change: Update, conditions?: Filled<O, FenceOptions>): Promise<Value>;
    /** @deprecated An option may be undefined, and then has no effect. */
    update(key: string, change: Update, conditions?: FenceOptions): Promise<Value>;

    delete<O>(key: string, conditions?: Filled<O, Conditions>): Promise<boolean>;
    /** @deprecated An option may be undefined, and then has no effect. */
    delete(key: string, conditions?: Conditions): Promise<boolean>;

    deletePrefix<O>(prefix: string, conditions?: Filled<O, FenceOptions>): Promise<number>;
    /** @deprecated An option may be undefined, and then has no effect. */
    deletePrefix(prefix: string, conditions?: FenceOptions): Promise<number>;

    commit<O>(transaction: Filled<O, Transaction>): Promise<CommitResult>;
    /** @deprecated An option may be undefined, and then has no effect. */
    commit(transaction: Transaction): Promise<CommitResult>;

    changes<O>(prefix?: string, options?: Filled<O, ChangeOptions>): AsyncGenerator<Change, void>;
    /** @deprecated An option may be undefined, and then has no effect. */
    changes(prefix?: string, options?: ChangeOptions): AsyncGenerator<Change, void>;
  }
}

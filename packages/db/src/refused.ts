/** The errors that this package throws on purpose. Everything else that leaves it is a fault of the database. */
import type { Refusal } from "@bulkhead/core/fleet";

/** A constraint or a store refused a change. Thrown inside of a change, it rolls it back. */
export class RefusedByDatabase extends Error {
  readonly refusal: Refusal;
  constructor(refusal: Refusal) {
    super(`${refusal.rule}: ${refusal.message}. ${refusal.cure}`);
    this.name = "RefusedByDatabase";
    this.refusal = refusal;
  }
}

/** A change appended no audit event and was rolled back: a mistake of the caller. */
export class ChangeWithoutAudit extends Error {
  constructor() {
    super("A change must append at least one audit event; nothing was stored.");
    this.name = "ChangeWithoutAudit";
  }
}

/** A later version has stored the data; it is left as it is. */
export class NewerDatabase extends Error {
  constructor(migrations: readonly string[]) {
    super(
      `A newer version of Bulkhead has stored this (${migrations[0]}). Install that version or a later one; nothing was changed.`,
    );
    this.name = "NewerDatabase";
  }
}

/** The embedded server cannot be started. The message says what to do. */
export class NoEmbeddedServer extends Error {
  override readonly name = "NoEmbeddedServer";
}

/** A stored credential was encrypted with another key, or is damaged. */
export class CannotDecrypt extends Error {
  override readonly name = "CannotDecrypt";
  constructor() {
    super("A credential in the database cannot be decrypted with this controller's key.");
  }
}

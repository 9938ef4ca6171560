package dev.muster.service.config;

import dev.muster.config.Outcome;
import dev.muster.config.Outcome.Refused;
import dev.muster.error.MusterException;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import java.util.Locale;

/** Converts the results of configuration writes to responses and errors. */
public final class Outcomes {
  private Outcomes() {}

  /** Returns a successful write, or throws its rejection. */
  public static Outcome.Written written(Outcome outcome) {
    return (Outcome.Written) accepted(outcome);
  }

  /** Returns a value with the revision, version and effect of the write that produced it. */
  public static <T> Versioned<T> versioned(Outcome.Written written, T value) {
    return Versioned.at(written.revision(), value)
        .withVersion(written.stat().modifiedRevision())
        .createdIf(written.effect() == Outcome.Effect.CREATED);
  }

  /** Returns {@code created}, {@code replaced} or {@code unchanged}. */
  public static String result(Outcome.Written written) {
    return written.effect().name().toLowerCase(Locale.ROOT);
  }

  /** Returns a successful deletion, or throws its rejection. */
  public static Versioned<Deleted> deleted(Outcome outcome, String name) {
    return Deleted.at(((Outcome.Deleted) accepted(outcome)).revision(), name);
  }

  /** Returns the result, or throws it if it is a rejection. */
  public static Outcome accepted(Outcome outcome) {
    if (outcome instanceof Refused refused) {
      throw error(refused);
    }
    return outcome;
  }

  public static MusterException error(Refused refused) {
    return new MusterException(refused.code(), refused.detail()).with(refused.members());
  }

  /** Returns the error for one item of several. */
  public static MusterException error(Refused refused, String item) {
    return error(refused.forItem(item)).with("item", item);
  }
}

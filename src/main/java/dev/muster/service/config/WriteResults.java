package dev.muster.service.config;

import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.error.MusterException;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import java.util.Locale;

/** Converts the results of configuration writes to responses and errors. */
public final class WriteResults {
  private WriteResults() {}

  public static WriteResult.Written written(WriteResult result) {
    return (WriteResult.Written) result.orThrow();
  }

  /** Returns a value with the revision, version and effect of the write that produced it. */
  public static <T> Versioned<T> versioned(WriteResult.Written written, T value) {
    return Versioned.at(written.revision(), value)
        .withVersion(written.stat().modifiedRevision())
        .createdIf(written.effect() == WriteResult.Effect.CREATED);
  }

  /** Returns {@code created}, {@code replaced} or {@code unchanged}. */
  public static String effectName(WriteResult.Written written) {
    return written.effect().name().toLowerCase(Locale.ROOT);
  }

  public static Versioned<Deleted> deleted(WriteResult result, String name) {
    return Deleted.at(((WriteResult.Deleted) result.orThrow()).revision(), name);
  }

  /** Returns the error for one item of several. */
  public static MusterException error(Rejected rejection, String item) {
    return rejection.forItem(item).toException().with("item", item);
  }
}

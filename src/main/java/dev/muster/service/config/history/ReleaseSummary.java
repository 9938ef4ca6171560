package dev.muster.service.config.history;

import dev.muster.config.history.Past;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A release without its content. */
public record ReleaseSummary(
    long release,
    long revision,
    String at,
    String action,
    @Nullable Long origin,
    String author,
    String message,
    String contentType,
    int size,
    String owner,
    String description,
    Map<String, String> labels,
    @Nullable Boolean secret,
    @Nullable String formerName,
    @Nullable String renamedFrom,
    @Nullable String renamedTo) {

  static ReleaseSummary of(Release release) {
    return of(release, release.number(), release.origin(), null);
  }

  /** Describes a release in the past of an item that has this name now. */
  static ReleaseSummary of(String item, Past.Entry entry) {
    String formerName = entry.name().equals(item) ? null : entry.name();
    return of(entry.release(), entry.number(), entry.origin(), formerName);
  }

  private static ReleaseSummary of(
      Release release, long number, long origin, @Nullable String formerName) {
    return new ReleaseSummary(
        number,
        release.revision(),
        Instant.ofEpochMilli(release.millis()).toString(),
        release.action().text(),
        release.action() == Releases.Action.ROLLED_BACK ? origin : null,
        release.publication().author(),
        release.publication().message(),
        release.contentType(),
        release.content().length(),
        release.metadata().owner(),
        release.metadata().description(),
        release.metadata().labels(),
        release.metadata().isSecret() ? true : null,
        formerName,
        release.renamedFrom(),
        release.renamedTo());
  }
}

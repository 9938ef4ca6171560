package dev.muster.service.config.history;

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
    @Nullable String renamedFrom,
    @Nullable String renamedTo) {

  static ReleaseSummary of(Release release) {
    return new ReleaseSummary(
        release.number(),
        release.revision(),
        Instant.ofEpochMilli(release.millis()).toString(),
        release.action().text(),
        release.action() == Releases.Action.ROLLED_BACK ? release.origin() : null,
        release.publication().author(),
        release.publication().message(),
        release.contentType(),
        release.content().length(),
        release.metadata().owner(),
        release.metadata().description(),
        release.metadata().labels(),
        release.metadata().isSecret() ? true : null,
        release.renamedFrom(),
        release.renamedTo());
  }
}

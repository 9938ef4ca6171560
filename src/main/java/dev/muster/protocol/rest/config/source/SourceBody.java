package dev.muster.protocol.rest.config.source;

import static java.util.Objects.requireNonNullElse;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.SourceRepository;
import dev.muster.gitsource.SourceSettings;
import dev.muster.gitsource.SourceWriter;
import dev.muster.service.config.rollout.plan.PlannedRollout;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** A source's settings. An omitted setting gets its default, and an omitted credential is kept. */
@Schema(requiredProperties = "url")
public record SourceBody(
    @Nullable String url,
    @Nullable String ref,
    @Nullable String folder,
    @Nullable String into,
    @Schema(minimum = "1", maximum = "" + SourceSettings.INTERVAL_SECONDS_MAX)
        @Nullable Integer intervalSeconds,
    @Nullable String username,
    @Nullable String token,
    @Nullable String sshKey,
    @Nullable String hostKeys,
    @Nullable String caCertificate,
    @Nullable String webhookSecret,
    @Nullable PlannedRollout rollout,
    @Nullable String pin,
    @Nullable List<String> exclude,
    @Nullable List<RepositoryBody> repositories,
    @Nullable List<String> labels,
    @Schema(minimum = "1", maximum = "" + SourceSettings.LABELS_MAX) @Nullable Integer labelsMax,
    @Nullable Boolean overtaking,
    @Nullable List<String> charset) {

  /** A further repository of a source. */
  @Schema(requiredProperties = {"name", "url"})
  public record RepositoryBody(
      @Nullable String name,
      @Nullable String url,
      @Nullable String ref,
      @Nullable String pin,
      @Nullable String folder,
      @Nullable List<String> exclude,
      @Nullable List<String> patterns,
      @Nullable String username,
      @Nullable String token,
      @Nullable String sshKey,
      @Nullable String hostKeys,
      @Nullable String caCertificate) {
    SourceRepository toRepository() {
      return new SourceRepository(
          orEmpty(name),
          orEmpty(url),
          requireNonNullElse(ref, SourceSettings.REF_DEFAULT),
          orEmpty(pin),
          folderName(folder),
          orEmpty(exclude),
          orEmpty(patterns),
          orEmpty(username),
          orEmpty(hostKeys),
          orEmpty(caCertificate));
    }

    @Override
    public String toString() {
      return "RepositoryBody"; // Omits the credentials.
    }
  }

  SourceSettings toSettings() {
    if (url == null) {
      throw new MusterException(ErrorCode.MISSING_FIELD, "A source requires 'url'.")
          .with("field", "url");
    }
    if (orEmpty(repositories).stream().anyMatch(Objects::isNull)) {
      throw MusterException.invalidField("repositories", "must not contain null");
    }
    return new SourceSettings(
        url,
        requireNonNullElse(ref, SourceSettings.REF_DEFAULT),
        folderName(folder),
        folderName(into),
        requireNonNullElse(intervalSeconds, SourceSettings.INTERVAL_SECONDS_DEFAULT),
        orEmpty(username),
        orEmpty(hostKeys),
        orEmpty(caCertificate),
        rollout == null
            ? null
            : new SourceSettings.Canary(
                orEmpty(rollout.steps()),
                orEmpty(rollout.where()),
                requireNonNullElse(rollout.failures(), 0),
                PlannedRollout.checkService(orEmpty(rollout.service())),
                rollout.toChecks("rollout")),
        orEmpty(pin),
        orEmpty(exclude),
        orEmpty(repositories).stream().map(RepositoryBody::toRepository).toList(),
        orEmpty(labels),
        requireNonNullElse(labelsMax, SourceSettings.LABELS_DEFAULT),
        overtaking,
        charset);
  }

  SourceWriter.CredentialUpdate toCredentials() {
    Map<String, SourceWriter.CredentialUpdate> further = new HashMap<>();
    for (RepositoryBody repository : orEmpty(repositories)) {
      further.put(
          orEmpty(repository.name),
          new SourceWriter.CredentialUpdate(repository.token, repository.sshKey, null));
    }
    return new SourceWriter.CredentialUpdate(token, sshKey, webhookSecret, further);
  }

  /** Accepts the usual spellings, such as {@code ./config/}. */
  private static String folderName(@Nullable String text) {
    return orEmpty(text).replaceFirst("^(\\.?/|\\.$)", "").replaceFirst("/$", "");
  }

  private static <T> List<T> orEmpty(@Nullable List<T> list) {
    return requireNonNullElse(list, List.of());
  }

  private static String orEmpty(@Nullable String text) {
    return requireNonNullElse(text, "");
  }

  @Override
  public String toString() {
    return "SourceBody"; // Omits the credentials.
  }
}

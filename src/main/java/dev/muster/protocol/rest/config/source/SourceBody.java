package dev.muster.protocol.rest.config.source;

import static java.util.Objects.requireNonNullElse;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.SourceSettings;
import dev.muster.gitsource.SourceWriter;
import dev.muster.service.config.review.RequestedItem.PlannedRollout;
import dev.muster.service.config.rollout.RolloutSpec;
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
    @Nullable PlannedRollout rollout) {

  SourceSettings toSettings() {
    if (url == null) {
      throw new MusterException(ErrorCode.MISSING_FIELD, "A source requires 'url'.")
          .with("field", "url");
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
                RolloutSpec.checkService(orEmpty(rollout.service()))));
  }

  SourceWriter.CredentialUpdate toCredentials() {
    return new SourceWriter.CredentialUpdate(token, sshKey, webhookSecret);
  }

  /** Accepts the usual spellings, such as {@code ./config/}. */
  private static String folderName(@Nullable String text) {
    return orEmpty(text).replaceFirst("^(\\.?/|\\.$)", "").replaceFirst("/$", "");
  }

  private static String orEmpty(@Nullable String text) {
    return requireNonNullElse(text, "");
  }

  @Override
  public String toString() {
    return "SourceBody"; // Omits the credentials.
  }
}

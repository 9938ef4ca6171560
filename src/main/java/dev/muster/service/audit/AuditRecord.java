package dev.muster.service.audit;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** A record in a node's audit log. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record AuditRecord(
    @Schema(description = "The node that received the request") String node,
    @Schema(description = "The sequence number on that node, starting at 1") long number,
    String at,
    @Schema(description = "The caller's name, if it was authenticated") @Nullable String who,
    @Schema(
            enumeration = {
              "token",
              "user",
              "certificate",
              "single-sign-on",
              "sasl",
              "service-account"
            })
        @Nullable String kind,
    @Schema(description = "The author given by the caller (not verified)") @Nullable String author,
    @Schema(description = "The caller's address") @Nullable String from,
    @Schema(description = "The action, for example `config.put`") String action,
    @Schema(description = "The target resource, relative to `/api/v1/`") String subject,
    @Schema(enumeration = {"done", "refused", "failed", "unknown"}) String outcome,
    @Schema(description = "The error code") @Nullable String code,
    @Schema(description = "The revision created by the action") @Nullable Long revision,
    @Schema(description = "The reason given by the caller") @Nullable String message,
    @Nullable List<String> items,
    Map<String, String> facts,
    @Schema(description = "The SHA-256 hash of the previous record's line") String previous) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Parses a line. A damaged line is skipped here and reported by {@link AuditService#verify}. */
  static Stream<AuditRecord> parse(String line) {
    try {
      return Stream.of(JSON.readValue(line, AuditRecord.class));
    } catch (JsonProcessingException damaged) {
      return Stream.empty();
    }
  }
}

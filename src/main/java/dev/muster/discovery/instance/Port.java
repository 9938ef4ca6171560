package dev.muster.discovery.instance;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.store.core.Limits;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A named port of an instance.
 *
 * @param name unique within the instance. It has the syntax of RFC 6335, section 5.1, so that DNS
 *     can query it.
 * @param protocol such as {@code http}, {@code grpc} or {@code tcp}, or null if unspecified
 */
public record Port(
    String name,
    @JsonProperty("port") int number,
    @JsonDeserialize(using = StoredJson.OptionalText.class) @Nullable String protocol) {
  /** Valid both as a Java regular expression and in JSON Schema, like {@link #PROTOCOL_PATTERN}. */
  public static final String NAME_PATTERN = "^(?=.{1,15}$)(?=.*[a-z])[a-z0-9]+(-[a-z0-9]+)*$";

  public static final String PROTOCOL_PATTERN = "^[a-z][a-z0-9+.-]{0,31}$";

  private static final Pattern NAME = Pattern.compile(NAME_PATTERN);
  private static final Pattern PROTOCOL = Pattern.compile(PROTOCOL_PATTERN);

  public Port {
    if (!NAME.matcher(name).matches()) {
      throw new InvalidInstanceException(
          "ports",
          "'"
              + name
              + "' is not a valid port name: use 1 to 15 of a-z, 0-9 and inner hyphens, with "
              + "at least one letter");
    }
    Limits.requireBetween(
        "instance.port", number, DiscoveryLimits.PORT_MIN, DiscoveryLimits.PORT_MAX, "");
    if (protocol != null && !PROTOCOL.matcher(protocol).matches()) {
      throw new InvalidInstanceException(
          "ports",
          "'"
              + protocol
              + "' is not a valid protocol such as http, grpc or tcp: use 1 to 32 of a-z 0-9 "
              + "+ . - starting with a letter");
    }
  }
}

package dev.muster.discovery.health.check;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.instance.Health;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts checks to and from the JSON in registration requests and stored instances. Defaults are
 * always written, so equal checks have equal bytes, and a new default does not change stored
 * checks.
 */
public final class CheckJson {
  /** The field of an instance that holds the array of checks. */
  public static final String FIELD = "checks";

  /** The field of a stored check that holds its ciphertext. A request cannot set it. */
  public static final String ENCRYPTED = "encrypted";

  private static final JsonMapper STRICT =
      JsonMapper.builder()
          .withCoercionConfigDefaults(config -> {
            config.setAcceptBlankAsEmpty(false);
            for (CoercionInputShape shape : CoercionInputShape.values()) {
              config.setCoercion(shape, CoercionAction.Fail);
            }
          })
          .build();

  private static final Set<String> COMMON_FIELDS =
      Set.of(
          "id",
          "type",
          "address",
          "port",
          "intervalSeconds",
          "timeoutMillis",
          "healthyThreshold",
          "unhealthyThreshold",
          "initial",
          "secondOpinion");
  private static final Map<String, Set<String>> FIELDS_BY_TYPE =
      Map.of(
          "http",
              Set.of(
                  "scheme",
                  "path",
                  "method",
                  "headers",
                  "expectedStatus",
                  "bodyContains",
                  "body",
                  "followRedirects",
                  "tls"),
          "tcp", Set.of(),
          "grpc", Set.of("service", "tls"));

  /** The fields of all check types, in stored order. The port is a number or a name. */
  public record CheckDocument(
      @Nullable String id,
      String type,
      @Nullable String address,
      @Nullable Object port,
      @Nullable Long intervalSeconds,
      @Nullable Long timeoutMillis,
      @Nullable Long healthyThreshold,
      @Nullable Long unhealthyThreshold,
      @Nullable String initial,
      @Nullable Boolean secondOpinion,
      @Nullable String scheme,
      @Nullable String path,
      @Nullable String method,
      @Nullable Map<String, ?> headers,
      @Nullable String expectedStatus,
      @Nullable String bodyContains,
      @Nullable String body,
      @Nullable Boolean followRedirects,
      @Nullable String service,
      @Nullable TlsDocument tls) {}

  public record TlsDocument(
      @Nullable Boolean verify, @Nullable String serverName, @Nullable String ca) {}

  /** A check as an instance's node stores it. */
  public record StoredCheck(
      @JsonUnwrapped CheckDocument check, CheckCredentials.@Nullable Encrypted encrypted) {}

  private CheckJson() {}

  public static StoredCheck toStored(CheckSpec check) {
    return new StoredCheck(
        toDocument(check), check instanceof CheckSpec.Http http ? http.encrypted() : null);
  }

  /** Like {@link #read}, for checks that may be encrypted. Modifies the JSON. */
  public static List<CheckSpec> readStored(JsonNode json) {
    List<JsonNode> ciphertexts = json.valueStream().map(check -> check.path(ENCRYPTED)).toList();
    for (JsonNode check : json) {
      if (check instanceof ObjectNode fields) {
        fields.remove(ENCRYPTED);
      }
    }
    List<CheckSpec> checks = new ArrayList<>(read(json));
    for (int i = 0; i < checks.size(); i++) {
      JsonNode stored = ciphertexts.get(i);
      if (stored.isObject() && checks.get(i) instanceof CheckSpec.Http http) {
        var encrypted =
            new CheckCredentials.Encrypted(
                stored.path("namespace").asText(), stored.path("text").asText());
        checks.set(i, http.withRequest(http.path(), http.headers(), http.body(), encrypted));
      }
    }
    return checks;
  }

  public static CheckDocument toDocument(CheckSpec check) {
    CheckSettings settings = check.settings();
    CheckSpec.Http http = check instanceof CheckSpec.Http spec ? spec : null;
    CheckTlsSettings tls = check.tls();
    return new CheckDocument(
        settings.id(),
        check.type(),
        settings.port() instanceof TargetPort.Remote remote ? remote.host() : null,
        portValue(settings.port()),
        settings.intervalMillis() / 1_000,
        settings.timeoutMillis(),
        (long) settings.healthyThreshold(),
        (long) settings.unhealthyThreshold(),
        settings.initial().text(),
        settings.secondOpinion(),
        http == null ? null : tls == null ? "http" : "https",
        http == null ? null : http.path(),
        http == null ? null : http.method(),
        http == null ? null : http.headers(),
        http == null ? null : http.expectedStatus().toString(),
        http == null ? null : http.bodyContains(),
        http == null ? null : http.body(),
        (http != null && http.followRedirects()) ? true : null,
        check instanceof CheckSpec.Grpc grpc ? grpc.service() : null,
        tls == null ? null : new TlsDocument(tls.verify(), tls.serverName(), tls.ca()));
  }

  private static @Nullable Object portValue(TargetPort port) {
    if (port instanceof TargetPort.Named named) {
      return named.name();
    }
    return port instanceof TargetPort.Main ? null : port.resolve(0, Map.of());
  }

  /**
   * Reads an array of checks. A missing or null array is empty.
   *
   * @throws InvalidInstanceException naming an invalid or unknown field, such as {@code
   *     checks[1].path}
   */
  public static List<CheckSpec> read(@Nullable JsonNode json) {
    if (json == null || json.isMissingNode() || json.isNull()) {
      return List.of();
    }
    if (!json.isArray()) {
      throw new InvalidInstanceException("checks", "must be an array of checks");
    }
    CheckFields.checkRange("checks", json.size(), 0, CheckLimits.CHECKS_MAX, "checks");
    List<CheckSpec> checks = new ArrayList<>();
    for (JsonNode check : json) {
      try {
        checks.add(toCheck(bind(check)));
      } catch (InvalidInstanceException e) {
        throw e.withPrefix("checks[" + checks.size() + "]");
      }
    }
    return Collections.unmodifiableList(checks);
  }

  private static CheckDocument bind(JsonNode json) {
    if (!json.isObject()) {
      throw new InvalidInstanceException("check", "must be an object");
    }
    if (!json.hasNonNull("type")) {
      throw new InvalidInstanceException("type", "is missing: http, tcp or grpc");
    }
    Set<String> typeFields = FIELDS_BY_TYPE.get(json.get("type").asText());
    if (typeFields == null) {
      throw new InvalidInstanceException(
          "type", json.get("type").isTextual() ? "must be http, tcp or grpc" : "must be a string");
    }
    for (Map.Entry<String, JsonNode> field : json.properties()) {
      if (!COMMON_FIELDS.contains(field.getKey()) && !typeFields.contains(field.getKey())) {
        throw unknownField(field.getKey());
      }
    }
    try {
      return STRICT.treeToValue(json, CheckDocument.class);
    } catch (UnrecognizedPropertyException e) {
      throw unknownField(fieldOf(e));
    } catch (JsonProcessingException e) {
      throw wrongType(e instanceof JsonMappingException mapping ? fieldOf(mapping) : "check");
    }
  }

  private static String fieldOf(JsonMappingException e) {
    return e.getPath().stream()
        .map(JsonMappingException.Reference::getFieldName)
        .collect(Collectors.joining("."));
  }

  private static InvalidInstanceException unknownField(String field) {
    return new InvalidInstanceException(field, "is not a field of this check type");
  }

  private static InvalidInstanceException wrongType(String field) {
    return new InvalidInstanceException(
        field,
        switch (field) {
          case "intervalSeconds", "timeoutMillis", "healthyThreshold", "unhealthyThreshold" ->
              "must be an integer";
          case "secondOpinion", "followRedirects", "tls.verify" -> "must be true or false";
          case "port" -> "must be a port number or a port name";
          case "headers" -> "must be an object with string values";
          case "check", "tls" -> "must be an object";
          default -> "must be a string";
        });
  }

  private static CheckSpec toCheck(CheckDocument json) {
    CheckSettings settings = toSettings(json);
    return switch (json.type) {
      case "http" -> toHttp(json, settings);
      case "grpc" ->
          new CheckSpec.Grpc(settings, requireNonNullElse(json.service, ""), toTls(json.tls));
      default -> new CheckSpec.Tcp(settings);
    };
  }

  private static CheckSettings toSettings(CheckDocument json) {
    if (json.id == null) {
      throw new InvalidInstanceException(
          "id", "is missing: a name that is unique within the instance");
    }
    long seconds =
        requireNonNullElse(json.intervalSeconds, CheckLimits.INTERVAL_MILLIS_DEFAULT / 1_000);
    CheckFields.checkRange(
        "intervalSeconds",
        seconds,
        CheckLimits.INTERVAL_MILLIS_MIN / 1_000,
        CheckLimits.INTERVAL_MILLIS_MAX / 1_000,
        "s");
    Health initial = json.initial == null ? Health.CRITICAL : Health.find(json.initial);
    if (initial == null) {
      throw new InvalidInstanceException("initial", "must be passing, warning or critical");
    }
    return new CheckSettings(
        json.id,
        toTarget(json.address, json.port),
        seconds * 1_000,
        requireNonNullElse(
            json.timeoutMillis, Math.min(seconds * 1_000, CheckLimits.TIMEOUT_MILLIS_DEFAULT)),
        clampToInt(json.healthyThreshold, CheckLimits.HEALTHY_THRESHOLD_DEFAULT),
        clampToInt(json.unhealthyThreshold, CheckLimits.UNHEALTHY_THRESHOLD_DEFAULT),
        initial,
        requireNonNullElse(json.secondOpinion, false));
  }

  private static int clampToInt(@Nullable Long value, int defaultValue) {
    return value == null
        ? defaultValue
        : (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, value));
  }

  private static TargetPort toTarget(@Nullable String address, @Nullable Object port) {
    if (port instanceof Integer number) {
      return address == null
          ? new TargetPort.Numbered(number)
          : new TargetPort.Remote(address, number);
    }
    if (port != null && !(port instanceof String)) {
      throw wrongType("port");
    }
    if (address != null) {
      throw new InvalidInstanceException("address", "requires a port number");
    }
    return port instanceof String name ? new TargetPort.Named(name) : new TargetPort.Main();
  }

  private static CheckSpec.Http toHttp(CheckDocument json, CheckSettings settings) {
    CheckTlsSettings tls = toTls(json.tls);
    boolean https = "https".equals(json.scheme);
    if (json.scheme != null && !https && !json.scheme.equals("http")) {
      throw new InvalidInstanceException("scheme", "must be http or https");
    }
    if (!https && tls != null) {
      throw new InvalidInstanceException(
          "tls",
          "requires https, but the scheme is http"
              + (json.scheme == null ? " by default" : "")
              + ": add \"scheme\":\"https\" or remove tls");
    }
    SortedMap<String, String> headers = new TreeMap<>();
    if (json.headers != null) {
      json.headers.forEach((name, value) -> {
        if (!(value instanceof String text)) {
          throw wrongType("headers." + name);
        }
        headers.put(name, text);
      });
    }
    return new CheckSpec.Http(
        settings,
        requireNonNullElse(json.path, "/"),
        requireNonNullElse(json.method, "GET"),
        headers,
        json.expectedStatus == null
            ? StatusRanges.SUCCESS
            : StatusRanges.parse(json.expectedStatus),
        json.bodyContains,
        https && tls == null ? CheckTlsSettings.DEFAULT : tls,
        json.body,
        requireNonNullElse(json.followRedirects, false));
  }

  private static @Nullable CheckTlsSettings toTls(@Nullable TlsDocument json) {
    return json == null
        ? null
        : new CheckTlsSettings(requireNonNullElse(json.verify, true), json.serverName, json.ca);
  }
}

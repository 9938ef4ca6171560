package dev.muster.compat.consul.agent;

import static dev.muster.compat.consul.GoFields.or;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.compat.consul.GoFields;
import dev.muster.discovery.health.check.CheckLimits;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.CheckTlsSettings;
import dev.muster.discovery.health.check.StatusRanges;
import dev.muster.discovery.health.check.TargetPort;
import dev.muster.discovery.instance.Health;
import dev.muster.error.MusterException;
import dev.muster.format.PercentEncoding;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A check in a request body. */
public record CheckDefinition(
    @Nullable String id,
    @JsonAlias("check_id") @Nullable String checkId,
    @Nullable String name,
    @Nullable String notes,
    @JsonAlias("service_id") @Nullable String serviceId,
    @Nullable String status,
    @Nullable String output,
    @Nullable JsonNode ttl,
    @Nullable JsonNode interval,
    @Nullable JsonNode timeout,
    @JsonAlias("deregister_critical_service_after")
        @Nullable JsonNode deregisterCriticalServiceAfter,
    @Nullable String http,
    @Nullable String method,
    @Nullable Map<String, List<String>> header,
    @Nullable String body,
    @Nullable String tcp,
    @Nullable String grpc,
    @JsonAlias("disable_redirects") boolean disableRedirects,
    @JsonAlias("tcp_use_tls") boolean tcpUseTls,
    @JsonAlias("failures_before_warning") int failuresBeforeWarning,
    @JsonAlias("grpc_use_tls") boolean grpcUseTls,
    @JsonAlias("tls_skip_verify") boolean tlsSkipVerify,
    @JsonAlias("tls_server_name") @Nullable String tlsServerName,
    @JsonAlias("success_before_passing") int successBeforePassing,
    @JsonAlias("failures_before_critical") int failuresBeforeCritical,
    @JsonAlias("ScriptArgs") @Nullable List<String> args,
    @JsonAlias("alias_service") @Nullable String aliasService,
    @JsonAlias("alias_node") @Nullable String aliasNode) {
  private static final long TIMEOUT_MILLIS_DEFAULT = 10_000;

  /** Consul's minimum. A shorter delay could remove an instance before its first probe. */
  private static final long DEREGISTER_MILLIS_MIN = 60_000;

  /** Unlike {@code java.net.URI}, this accepts the underscores in container names. */
  private static final Pattern TARGET =
      Pattern.compile(
          "(?:(?<scheme>https?)://)?(?:(?<user>[^/@]*)@)?(?<authority>(?:\\[(?<ipv6>[^]]+)]|(?<host>[^:/?#]*))(?::(?<port>\\d{1,5}))?)(?<path>[/?][^#]*)?(?:#.*)?",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern UNESCAPED = Pattern.compile("[ \\P{ASCII}]+");

  /** Services recognize Consul's checks by this, for example to keep them out of their logs. */
  private static final String USER_AGENT = "Consul Health Check";

  /** Hosts that refer to the agent's machine in a check, not to the Muster server. */
  private static final Set<String> AGENT_HOSTS =
      Set.of("", "localhost", "127.0.0.1", "::1", "0.0.0.0", "::");

  /** Joins the fields {@code Check} and {@code Checks}. */
  public static List<CheckDefinition> all(
      @Nullable CheckDefinition check, @Nullable List<CheckDefinition> checks) {
    return Stream.concat(Stream.ofNullable(check), GoFields.list(checks).stream()).toList();
  }

  /** Returns whether this is the empty object that some clients send for no check. */
  public boolean isBlank() {
    return ttlMillis() == 0
        && GoFields.millis("Interval", interval) == 0
        && GoFields.list(args).isEmpty()
        && Stream.of(http, tcp, grpc, aliasService, aliasNode).noneMatch(GoFields::isSet);
  }

  public String idOr(String defaultId) {
    return or(checkId, or(id, defaultId));
  }

  public Health initialStatus() {
    return GoFields.status(or(status, Health.CRITICAL.text()));
  }

  public long ttlMillis() {
    return GoFields.millis("TTL", ttl);
  }

  /** Returns how long the check may stay critical, or 0 for no limit. */
  public long deregisterMillis() {
    long millis = GoFields.millis("DeregisterCriticalServiceAfter", deregisterCriticalServiceAfter);
    return millis == 0 ? 0 : Math.max(millis, DEREGISTER_MILLIS_MIN);
  }

  /** Returns the notes, followed by a warning about each field that Muster does not apply. */
  public String notesWithWarnings() {
    boolean warnsEarly =
        failuresBeforeWarning > 0 && failuresBeforeWarning < failuresBeforeCritical;
    return Stream.of(
            or(notes, ""),
            tcpUseTls ? "Muster ignores TCPUseTLS, and only connects." : "",
            warnsEarly ? "Muster ignores FailuresBeforeWarning." : "")
        .filter(GoFields::isSet)
        .collect(Collectors.joining(" "));
  }

  public void requireSupported() {
    if (Stream.of(http, tcp, grpc).filter(GoFields::isSet).count() != (ttlMillis() == 0 ? 1 : 0)) {
      throw MusterException.invalidField(
          "Check",
          "must have exactly one of TTL, HTTP, TCP and GRPC. Other types are not supported");
    }
  }

  /** Converts an HTTP, TCP or gRPC check of the instance at an address. */
  public CheckSpec toSpec(String specId, String address) {
    Matcher target = TARGET.matcher(or(http, or(tcp, or(grpc, ""))));
    if (!target.matches()) {
      throw MusterException.invalidField(
          "Check", "must target an http or https URL, a path, or host:port");
    }
    CheckSettings settings = settings(specId, targetPort(target, address));
    String path = or(target.group("path"), "/");
    if (GoFields.isSet(tcp)) {
      return new CheckSpec.Tcp(settings);
    }
    if (GoFields.isSet(grpc)) {
      return new CheckSpec.Grpc(settings, path.substring(1), grpcUseTls ? tls() : null);
    }
    return new CheckSpec.Http(
        settings,
        escape(path.startsWith("/") ? path : "/" + path),
        or(method, "GET").toUpperCase(Locale.ROOT),
        headers(target),
        StatusRanges.SUCCESS,
        null,
        isHttps(target) ? tls() : null,
        GoFields.isSet(body) ? body : null,
        !disableRedirects);
  }

  /** Percent-encodes spaces and non-ASCII characters, as Consul's HTTP client does in a path. */
  private static String escape(String path) {
    return UNESCAPED
        .matcher(path)
        .replaceAll(
            text -> URLEncoder.encode(text.group(), StandardCharsets.UTF_8).replace("+", "%20"));
  }

  private static boolean isHttps(Matcher target) {
    return "https".equalsIgnoreCase(target.group("scheme"));
  }

  private static String host(Matcher target) {
    return or(target.group("ipv6"), or(target.group("host"), "")).toLowerCase(Locale.ROOT);
  }

  private static TargetPort targetPort(Matcher target, String address) {
    String host = host(target);
    if (target.group("port") == null && target.group("scheme") == null) {
      if (!host.isEmpty()) {
        throw MusterException.invalidField("Check", "needs a port after '" + host + "'");
      }
      return new TargetPort.Main();
    }
    int port = Integer.parseInt(or(target.group("port"), isHttps(target) ? "443" : "80"));
    return AGENT_HOSTS.contains(host) || host.equalsIgnoreCase(address)
        ? new TargetPort.Numbered(port)
        : new TargetPort.Remote(host, port);
  }

  private CheckSettings settings(String specId, TargetPort port) {
    long intervalMillis = (GoFields.millis("Interval", interval) + 999) / 1_000 * 1_000;
    if (intervalMillis == 0) {
      throw MusterException.invalidField("Interval", "is required in HTTP, TCP and GRPC checks");
    }
    long requested = GoFields.millis("Timeout", timeout);
    long timeoutMillis =
        requested == 0
            ? TIMEOUT_MILLIS_DEFAULT
            : Math.max(requested, CheckLimits.TIMEOUT_MILLIS_MIN);
    return new CheckSettings(
        specId,
        port,
        intervalMillis,
        Math.min(timeoutMillis, CheckLimits.TIMEOUT_MILLIS_MAX),
        Math.max(1, successBeforePassing),
        Math.max(1, failuresBeforeCritical),
        initialStatus(),
        false);
  }

  private SortedMap<String, String> headers(Matcher target) {
    String userInfo = target.group("user");
    TreeMap<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    if (userInfo != null) {
      byte[] credentials =
          PercentEncoding.decode(userInfo.replace("+", "%2B"), "HTTP check")
              .getBytes(StandardCharsets.UTF_8);
      headers.put("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
    }
    if (header != null) {
      header.forEach(
          (field, values) -> headers.put(field, String.join(", ", GoFields.list(values))));
    }
    headers.putIfAbsent("User-Agent", USER_AGENT);
    if (!host(target).isEmpty() && AGENT_HOSTS.contains(host(target))) {
      // The probe goes to the instance's address, but the service expects the URL's host.
      headers.putIfAbsent("Host", target.group("authority"));
    }
    // Consul accepts headers such as "Connection: close", and its HTTP client then sets its own.
    CheckSpec.Http.RESERVED_HEADERS.forEach(headers::remove);
    return headers;
  }

  private CheckTlsSettings tls() {
    return new CheckTlsSettings(
        !tlsSkipVerify, GoFields.isSet(tlsServerName) ? tlsServerName : null, null);
  }
}

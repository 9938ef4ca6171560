package dev.muster.protocol.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.compat.nacos.NacosFields;
import dev.muster.config.delivery.Watchlist;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.protocol.nacos.ConfigOperations.ConfigText;
import dev.muster.service.Action;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.store.core.Limits;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The HTTP endpoints for configuration. */
@Singleton
class ConfigRoutes {
  private static final String FIELD_SEPARATOR = "\u0002";
  private static final String ENTRY_SEPARATOR = "\u0001";
  private static final String LISTENING_CONFIGS = "Listening-Configs";

  /** A long poll ends this much before the client's own timeout. */
  private static final long MARGIN_MILLIS = 500;

  private final ConfigOperations configs;
  private final ConfigSearch search;

  ConfigRoutes(ConfigOperations configs, ConfigSearch search) {
    this.configs = configs;
    this.search = search;
  }

  void addTo(Routes routes) {
    for (String path : List.of("v1/cs/configs", "v2/cs/config", "v3/admin/cs/config")) {
      routes.post(
          path, Action.CONFIG_PUT, NacosHttp.form(NacosHttp.CONFIG_FORM_BYTES_MAX, this::publish));
      routes.delete(path, Action.CONFIG_DELETE, NacosHttp.form(this::remove));
    }
    routes.get("v1/cs/configs", Action.READ, this::getOrSearch);
    routes.get("v3/admin/cs/config/list", Action.READ, this::search);
    routes.get("v3/admin/cs/config", Action.READ, this::detail);
    routes.get("v2/cs/config", Action.READ, exchange -> get(exchange, ConfigText::content));
    routes.get("v3/client/cs/config", Action.READ, exchange -> get(exchange, ConfigText::toJson));
    routes.post(
        "v1/cs/configs/listener",
        Action.READ,
        NacosHttp.form(RequestLimits.POLL_BODY_BYTES_MAX, this::listen));
  }

  private Uni<HttpResult> getOrSearch(Exchange exchange) {
    if (exchange.has("search")) {
      return search(exchange);
    }
    return exchange.has("show") ? detail(exchange) : get(exchange, ConfigText::content);
  }

  private Uni<HttpResult> search(Exchange exchange) {
    boolean wildcards = !exchange.parameter("search", "blur").equals("accurate");
    return NacosHttp.respond(
        exchange, search.search(exchange.call(), NacosHttp.fields(exchange), wildcards));
  }

  private Uni<HttpResult> detail(Exchange exchange) {
    NacosFields fields = NacosHttp.fields(exchange);
    ConfigId id = ConfigId.of(fields);
    return configs
        .metadata(exchange.call(), id)
        .map(Versioned::get)
        .chain(metadata ->
            get(
                exchange,
                text -> {
                  Map<String, Object> json = new HashMap<>(id.toJson());
                  json.put("id", Long.toString(metadata.revision()));
                  json.put("namespaceId", fields.tenantOrPublic());
                  json.put("groupName", id.group());
                  json.put("appName", metadata.owner());
                  json.put("desc", metadata.description());
                  json.put("content", text.content());
                  json.put("md5", text.md5());
                  json.put("type", text.type());
                  return json;
                }));
  }

  private Uni<HttpResult> get(Exchange exchange, Function<ConfigText, Object> body) {
    for (String mode : List.of("export", "exportV2", "beta")) {
      if (exchange.has(mode)) {
        throw MusterException.invalidParameter(
            mode, "belongs to the Nacos console, which is not supported");
      }
    }
    return configs
        .get(exchange.call(), NacosHttp.fields(exchange))
        .flatMap(result ->
            Workers.run(
                result.large(),
                () ->
                    NacosHttp.ok(exchange, body.apply(result.get()))
                        .withHeader("Config-Type", result.get().type())
                        .withHeader("Content-MD5", result.get().md5())
                        .withHeader("Cache-Control", "no-store")));
  }

  private Uni<HttpResult> publish(Exchange exchange, NacosFields fields) {
    ConfigOperations.requireNoGrayRelease(exchange::header);
    return configs
        .publish(exchange.call(), fields, fields, fields.text("casMd5", exchange.header("casMd5")))
        .replaceWith(NacosHttp.ok(exchange, true));
  }

  private Uni<HttpResult> remove(Exchange exchange, NacosFields fields) {
    return configs.remove(exchange.call(), fields).replaceWith(NacosHttp.ok(exchange, true));
  }

  private Uni<HttpResult> listen(Exchange exchange, NacosFields fields) {
    Duration timeout = timeout(exchange);
    return configs
        .compare(exchange.call(), decodeEntries(fields))
        .flatMap(result ->
            !result.changed().isEmpty() || timeout.isZero()
                ? Uni.createFrom().item(result.changed())
                : configs
                    .awaitChange(exchange.call(), result.revisions(), timeout)
                    .map(changed -> List.copyOf(changed.keySet())))
        .map(changed ->
            NacosHttp.ok(
                exchange,
                URLEncoder.encode(
                    changed.stream().map(ConfigRoutes::encodeEntry).collect(Collectors.joining()),
                    UTF_8)));
  }

  private static Duration timeout(Exchange exchange) {
    String header = exchange.header("Long-Pulling-Timeout");
    if (header.isEmpty()
        || Boolean.parseBoolean(exchange.header("Long-Pulling-Timeout-No-Hangup"))) {
      return Duration.ZERO;
    }
    if (!header.matches("\\d{1,18}")) {
      throw new MusterException(
          ErrorCode.INVALID_HEADER, "Long-Pulling-Timeout must be a number of milliseconds.");
    }
    return Duration.ofMillis(
        Math.max(
            0,
            Math.min(
                Long.parseLong(header) - MARGIN_MILLIS, RequestLimits.WAIT_SECONDS_MAX * 1_000L)));
  }

  private static List<NacosFields> decodeEntries(NacosFields request) {
    List<NacosFields> entries = new ArrayList<>();
    for (String entry :
        request.required(LISTENING_CONFIGS).split(ENTRY_SEPARATOR, Watchlist.ITEMS_MAX + 1)) {
      if (entry.isEmpty()) {
        continue;
      }
      Limits.requireAtMost("nacos.listeners", entries.size() + 1L, Watchlist.ITEMS_MAX, "items");
      String[] parts = entry.split(FIELD_SEPARATOR, 4);
      if (parts.length < 3) {
        throw MusterException.invalidParameter(
            LISTENING_CONFIGS, "must list dataId%02group%02md5[%02tenant]%01");
      }
      ObjectNode json =
          JsonNodeFactory.instance
              .objectNode()
              .put("dataId", parts[0])
              .put("group", parts[1])
              .put("md5", parts[2])
              .put("tenant", parts.length > 3 ? parts[3] : "");
      entries.add(new NacosFields(json, request.defaultNamespace()));
    }
    return entries;
  }

  private static String encodeEntry(ConfigId id) {
    return id.dataId()
        + FIELD_SEPARATOR
        + id.group()
        + (id.tenant().isEmpty() ? "" : FIELD_SEPARATOR + id.tenant())
        + ENTRY_SEPARATOR;
  }
}

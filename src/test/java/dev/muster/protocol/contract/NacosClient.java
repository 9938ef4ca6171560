package dev.muster.protocol.contract;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.protocol.nacos.NacosTestClient;
import dev.muster.service.config.ContentHashService;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

final class NacosClient implements ProtocolClient {
  private final NacosTestClient client;
  private final String namespace;

  /** A separate connection, because the server closes one whose watch is denied. */
  private final NacosTestClient watcher;

  NacosClient(Login login) {
    namespace = login.namespace();
    String token = Objects.requireNonNullElse(login.token(), "");
    client = new NacosTestClient(login.ports().nacos(), namespace, token, login.clientId());
    watcher = new NacosTestClient(login.ports().nacos(), namespace, token, login.clientId());
  }

  @Override
  public String read(String item) {
    return request("ConfigQuery", Map.of("dataId", item)).get("content").asText();
  }

  @Override
  public void write(String item, String content) {
    request("ConfigPublish", Map.of("dataId", item, "content", content));
  }

  @Override
  public CompletableFuture<Boolean> watch(String item) {
    watcher.request(
        "ConfigBatchListen",
        Map.of(
            "configListenContexts",
            List.of(
                Map.of(
                    "tenant",
                    namespace,
                    "dataId",
                    item,
                    "md5",
                    ContentHashService.md5(read(item))))));
    return CompletableFuture.supplyAsync(() -> watcher.nextPush().isPresent());
  }

  @Override
  public Set<String> routableAddresses(String service) {
    return hosts(service)
        .valueStream()
        .filter(host -> host.get("healthy").asBoolean() && host.get("weight").asDouble() > 0)
        .map(host -> host.get("ip").asText())
        .collect(Collectors.toSet());
  }

  @Override
  public String describe(String service, String id) {
    return hosts(service).toString();
  }

  @Override
  public void close() {
    client.close();
    watcher.close();
  }

  private JsonNode hosts(String service) {
    return request("ServiceQuery", Map.of("serviceName", service)).at("/serviceInfo/hosts");
  }

  private JsonNode request(String type, Map<String, ?> fields) {
    JsonNode response = client.request(type, fields);
    return switch (response.get("errorCode").asInt()) {
      case 0 -> response;
      case 403 -> throw new RejectedException(Reason.DENIED, response.toString());
      case 409 -> throw new RejectedException(Reason.CONFLICT, response.toString());
      case 429 -> throw new RejectedException(Reason.THROTTLED, response.toString());
      default -> throw new AssertionError(response);
    };
  }
}

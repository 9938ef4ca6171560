package dev.muster.bench;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.protocol.nacos.NacosTestClient;
import dev.muster.service.config.ContentHashService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Nacos gRPC clients that listen to one item. */
final class NacosListeners implements Waiters {
  private static final String DATA_ID = "polled.txt";

  private final NacosTestClient publisher;
  private final List<NacosTestClient> clients;
  private final List<JsonNode> pushes = new ArrayList<>();
  private String content = "";

  NacosListeners(int port, int count) {
    publisher = new NacosTestClient(port, "");
    write();
    clients =
        IntStream.range(0, count).parallel().mapToObj(i -> new NacosTestClient(port, "")).toList();
  }

  @Override
  public void park() {
    for (int i = 0; i < pushes.size(); i++) {
      clients.get(i).acknowledge(pushes.get(i));
    }
    pushes.clear();
    Map<String, ?> listened = Map.of("dataId", DATA_ID, "md5", ContentHashService.md5(content));
    Map<String, ?> request = Map.of("configListenContexts", List.of(listened));
    clients.parallelStream()
        .forEach(client -> {
          JsonNode response = client.request("ConfigBatchListen", request);
          if (!response.required("changedConfigs").isEmpty()) {
            throw new IllegalStateException("A listener is out of date: " + response);
          }
        });
  }

  @Override
  public void publish() {
    write();
    clients.forEach(client -> pushes.add(client.nextPush().orElseThrow()));
  }

  private void write() {
    content = Waiters.content(System.nanoTime());
    JsonNode response =
        publisher.request("ConfigPublish", Map.of("dataId", DATA_ID, "content", content));
    if (response.required("errorCode").asInt() != 0) {
      throw new IllegalStateException("The write failed: " + response);
    }
  }

  @Override
  public void close() {
    publisher.close();
    clients.forEach(NacosTestClient::close);
  }
}

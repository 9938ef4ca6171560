package dev.muster.cli.sync;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.concurrent.Threads;
import dev.muster.store.core.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.function.UnaryOperator;

/** The items in a folder, each as a file. */
final class FolderSource implements SyncSource {
  private record Item(long revision, Bytes content) {}

  private final ApiClient api;
  private final ConnectionOptions connection;
  private final UnaryOperator<ApiRequest> identify;
  private final String prefix;
  private final Map<String, Item> items = new TreeMap<>();
  private final Set<String> secretNames = new TreeSet<>();
  private String etag = "";

  /** The cluster that the items' revisions belong to. */
  private String cluster = "";

  /**
   * Creates a source.
   *
   * @param identify adds the headers by which rollouts select this client
   * @param prefix a folder with a trailing slash, or empty for the whole namespace
   */
  FolderSource(
      ApiClient api,
      ConnectionOptions connection,
      UnaryOperator<ApiRequest> identify,
      String prefix) {
    this.api = api;
    this.connection = connection;
    this.identify = identify;
    this.prefix = prefix;
  }

  @Override
  public Snapshot read(boolean isLocal) throws IOException {
    UnaryOperator<ApiRequest> read = isLocal ? ApiRequest::local : UnaryOperator.identity();
    do {
      var first = api.send(read.apply(listing().param("limit", 1)));
      first.body().close();
      etag = ApiClient.etag(first);
      if (!cluster.equals(api.cluster())) {
        cluster = api.cluster();
        items.clear();
      }
      Set<String> names = new TreeSet<>();
      secretNames.clear();
      for (JsonNode item : api.list("items", () -> read.apply(listing()))) {
        names.add(item.path("name").asText());
        if (item.path("secret").asBoolean()) {
          secretNames.add(item.path("name").asText());
        }
      }
      items.keySet().retainAll(names);
      names.forEach(name -> items.putIfAbsent(name, new Item(0, Bytes.EMPTY)));
      readChangedItems(read);
    } while (api.isModified(read.apply(listing().param("limit", 1)), etag));

    Snapshot snapshot = new Snapshot(new TreeMap<>(), new TreeMap<>(), null, mask());
    items.forEach((name, item) -> {
      snapshot.files().put(name.substring(prefix.length()), item.content.array());
      snapshot.revisions().put(name, item.revision);
    });
    return snapshot;
  }

  private SecretMask mask() {
    return new SecretMask(
        secretNames.stream()
            .map(name -> Objects.requireNonNull(items.get(name)).content.array())
            .map(content -> new String(content, StandardCharsets.UTF_8))
            .toList());
  }

  @Override
  public void requireItems(Snapshot snapshot) {
    if (snapshot.revisions().isEmpty()) {
      throw new CliException(
          "There are no items to write in namespace '" + connection.namespace() + "'.");
    }
  }

  private void readChangedItems(UnaryOperator<ApiRequest> read) throws IOException {
    for (boolean more = !items.isEmpty(); more; ) {
      JsonNode response = api.json(read.apply(poll(true).asRead()));
      for (JsonNode item : response.path("changed")) {
        byte[] content =
            item.has("contentBase64")
                ? item.path("contentBase64").binaryValue()
                : item.path("content").asText().getBytes(StandardCharsets.UTF_8);
        items.put(
            item.path("name").asText(),
            new Item(item.path("revision").asLong(), Bytes.wrap(content)));
      }
      more = response.path("more").asBoolean();
    }
  }

  /** Waits on two requests: only the listing sees new items, and only the poll sees canaries. */
  @Override
  public boolean awaitChange() throws InterruptedException {
    List<Callable<Boolean>> waits = new ArrayList<>();
    waits.add(() -> api.isModified(listing().param("limit", 1).waiting(30), etag));
    if (!items.isEmpty()) {
      ApiRequest poll = poll(false).waiting(30);
      waits.add(() -> !api.json(poll).path("changed").isEmpty());
    }
    ExecutorService threads = Threads.cachedPool("muster-wait");
    try {
      return threads.invokeAny(waits);
    } catch (ExecutionException e) {
      throw CliException.of(Objects.requireNonNullElse(e.getCause(), e));
    } finally {
      threads.shutdownNow();
    }
  }

  private ApiRequest listing() {
    return connection.request("GET", "configs").param("prefix", prefix.isEmpty() ? null : prefix);
  }

  private ApiRequest poll(boolean withContent) {
    List<Map<String, Object>> known = new ArrayList<>();
    items.forEach((name, item) ->
        known.add(
            Map.of("namespace", connection.namespace(), "name", name, "revision", item.revision)));
    return identify
        .apply(new ApiRequest("POST", "poll"))
        .json(Map.of("items", known, "content", withContent));
  }
}

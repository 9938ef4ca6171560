package dev.muster.cli.sync;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.JsonTrees;
import dev.muster.cli.sync.InstanceLists.Query;
import dev.muster.client.internal.agent.Agent;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** For each of some services, a JSON array of the instances that get traffic. */
final class ServiceSource implements SyncSource {
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);

  private final List<Query> queries;
  private final InstanceLists lists;
  private final SyncDirectory directory;
  private final Consumer<String> warnings;

  /** The services that the current cluster has known since this process started. */
  private final Set<Query> known = new HashSet<>();

  private boolean replacesFile;
  private boolean isApplied;

  ServiceSource(
      List<String> services,
      InstanceLists lists,
      SyncDirectory directory,
      Consumer<String> warnings) {
    this.queries =
        services.stream().map(name -> new Query(name, Map.of("health", "passing"))).toList();
    this.lists = lists;
    this.directory = directory;
    this.warnings = warnings;
  }

  static String fileName(String service) {
    return service + ".json";
  }

  @Override
  public Snapshot read(boolean isLocal) throws IOException, InterruptedException {
    isApplied = false;
    lists.refresh();
    if (!lists.hasApplied()) {
      known.clear();
    }
    Map<String, byte[]> files = new TreeMap<>();
    for (Query query : queries) {
      files.put(fileName(query.service()), content(query));
    }
    replacesFile = lists.hasApplied() && directory.wouldReplace(files);
    return new Snapshot(files, Map.of(), SecretMask.NONE);
  }

  /** A cluster that is new, or still being restored, takes no instances away. */
  private byte[] content(Query query) throws IOException {
    List<JsonNode> instances =
        lists.get(query).stream()
            .filter(TemplateInstances::getsTraffic)
            .map(ServiceSource::withEndpoint)
            .toList();
    if (!lists.isAbsent(query)) {
      known.add(query);
    } else if (!known.contains(query)) {
      warnings.accept("The service " + query.service() + " is not registered.");
      String name = fileName(query.service());
      byte[] existing = directory.read(Set.of(name)).get(name);
      if (existing != null) {
        return existing;
      }
    }
    return JsonTrees.write(JsonNodeFactory.instance.arrayNode().addAll(instances));
  }

  /** Adds the address and the port as a URL has them. */
  private static JsonNode withEndpoint(JsonNode instance) {
    String address = instance.path("address").asText();
    String host = address.contains(":") ? "[" + address + "]" : address;
    return instance.<ObjectNode>deepCopy().put("endpoint", host + ":" + instance.path("port"));
  }

  @Override
  public void markApplied() throws InterruptedException {
    lists.markApplied(Set.copyOf(queries), replacesFile);
    replacesFile = false;
    isApplied = true;
  }

  @Override
  public boolean awaitChange(Agent agent) throws InterruptedException {
    if (!isApplied) {
      Thread.sleep(RETRY_PAUSE); // A poll for the unconfirmed lists would not wait.
    }
    return agent.awaitChange(lists.poll());
  }

  @Override
  public void close() {
    lists.close();
  }
}

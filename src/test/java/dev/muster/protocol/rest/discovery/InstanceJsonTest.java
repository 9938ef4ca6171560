package dev.muster.protocol.rest.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.discovery.catalog.Selection;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.Port;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.format.selector.Selector;
import dev.muster.service.Cursor;
import dev.muster.service.discovery.CatalogService.RegisteredInstance;
import dev.muster.service.discovery.InstanceView;
import dev.muster.service.discovery.ServiceView;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.LocalStore;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Compares stored instances and their REST responses with the bytes that the last release produced
 * for the same input. Never regenerate the golden file from the current code.
 */
class InstanceJsonTest {
  private static final String GOLDEN = "src/test/resources/discovery/instance-responses.txt";
  private static final Path SERVICE = InstanceKey.servicePath("shop", "cart");

  /** Needs escaping, and resembles the start of the fields that lists omit. */
  private static final String TEXT = "ü😀 \\ / \"checks\":[{ \"original\":\"";

  private static final Instance FULL =
      new Instance(
          "2001:db8::7",
          8080,
          List.of(new Port("http", 8080, "http"), new Port("admin", 9000, null)),
          7,
          "eu-1a",
          "eu-1",
          "2.1.0+b7",
          new TreeSet<>(List.of("b", TEXT)),
          new TreeMap<>(Map.of(TEXT, "a\nb", "health", "", "checks", "x", "original", TEXT)));

  @Test
  void matchesTheReleasedBytes() throws IOException {
    // The field "traffic" is newer, and WhoGetsTrafficTest checks it.
    var released = render().stream().map(line -> line.replaceAll(",\"traffic\":\\{[^}]*}", ""));
    assertEquals(Files.readAllLines(Paths.get(GOLDEN)), released.toList());
  }

  /** Lists show every stored field, so the OpenAPI document must not miss a new one. */
  @Test
  void theRequestAndTheResponseSchemaHaveEveryFieldOfAnInstance() {
    List<String> missing = new ArrayList<>(fields(Instance.class));
    missing.removeIf(name ->
        fields(InstanceBody.class).contains(name)
            && fields(InstanceSchemas.ServiceInstance.class).contains(name));
    assertEquals(List.of(), missing);
  }

  private static List<String> fields(Class<? extends Record> type) {
    return Arrays.stream(type.getRecordComponents()).map(RecordComponent::getName).toList();
  }

  private static List<String> render() {
    try (var store = new LocalStore(() -> 1_000, Runnable::run)) {
      submit(store, new Change.Ensure(SERVICE, NodeLifetime.persistent()));
      var checked =
          new Registration(
              FULL,
              List.of(new CheckSpec.Tcp(CheckSettings.of("port"))),
              new Presence.Lease(9_000, 3_000L));
      InstanceStatus none = InstanceStatus.none();
      InstanceStatus failed = none.withComponentHealth("check:port", Health.CRITICAL, "refused", 5);
      put(store, "plain", Registration.of("host", 1).encode(), none);
      put(store, "full", checked.with(List.of()).encode(), none.withDraining(7L));
      put(store, "checked", checked.encode(), failed);
      put(store, "payload", Registration.of("10.0.0.1", 0).encode(TEXT), none);
      put(store, "both", checked.encode(TEXT), failed.withMaintenance("kernel"));
      String fields = "\"address\":\"a\",\"port\":1,\"weight\":3,\"tags\":[],\"metadata\":{}";
      put(store, "legacy", Bytes.utf8("{" + fields + "}"), none);
      put(store, "newer", Bytes.utf8("{" + fields + ",\"new\":[1],\"checks\":[{}]}"), none);

      List<String> lines = new ArrayList<>();
      ServiceView service = ServiceView.at(store.local(), "shop", "cart");
      for (InstanceView view : service.select(Selection.ALL).toList()) {
        Node node = store.local().tree().find(SERVICE.child(view.id()));
        var registered = new RegisteredInstance(view, StoredInstance.of(node).json(), false);
        lines.add(node.data().utf8());
        lines.add(new String(InstanceJson.detail(registered, store.clock().millis()), UTF_8));
        lines.add(new String(InstanceJson.event(view), UTF_8));
      }
      lines.addAll(lists(store));
      var rule = new ServiceSettings.WeightRule(Selector.all(), 9);
      Bytes settings = ServiceSettings.DEFAULT.withWeights(List.of(rule)).encode();
      put(store, ServiceSettings.NODE, settings, none);
      lines.addAll(lists(store));
      return lines;
    }
  }

  private static List<String> lists(LocalStore store) {
    ServiceView service = ServiceView.at(store.local(), "shop", "cart");
    return List.of(
        new String(InstanceJson.page(service, Selection.ALL, new Cursor("", null, "", 9)), UTF_8),
        new String(InstanceJson.compact(service, Selection.ALL), UTF_8));
  }

  private static void put(LocalStore store, String name, Bytes data, InstanceStatus status) {
    submit(store, new Change.Put(SERVICE.child(name), data, status.attributes()));
  }

  private static void submit(LocalStore store, Change change) {
    store.submit(new Command.Transact(List.of(), List.of(change))).join();
  }
}

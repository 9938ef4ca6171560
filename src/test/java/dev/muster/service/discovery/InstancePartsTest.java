package dev.muster.service.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.discovery.catalog.Selection;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.registration.Registration;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.LocalStore;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InstancePartsTest {
  private static final Path SERVICE = InstanceKey.servicePath("shop", "cart");

  private final LocalStore store = new LocalStore(() -> 1_000, Runnable::run);
  private final List<String> encoded = new ArrayList<>();

  @BeforeEach
  void register() {
    submit(new Change.Ensure(SERVICE, NodeLifetime.persistent()));
    put("a", Registration.of("host", 1).encode());
    put("b", Registration.of("host", 2).encode());
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void encodesOnlyTheInstancesThatChanged() {
    assertEquals("[1x1,2x1]", list("format"));
    put("b", Registration.of("host", 3).encode());
    assertEquals("[1x1,3x1]", list("format"));
    assertEquals(List.of("a", "b", "b"), encoded);
  }

  @Test
  void aWeightRuleChangesAnInstanceWithoutAWriteToIt() {
    list("format");
    var rule = new ServiceSettings.WeightRule(Selector.all(), 9);
    put(ServiceSettings.NODE, ServiceSettings.DEFAULT.withWeights(List.of(rule)).encode());
    assertEquals("[1x9,2x9]", list("format"));
  }

  @Test
  void keepsTheLatestFormats() {
    IntStream.rangeClosed(0, InstanceParts.PARTS_PER_INSTANCE_MAX).forEach(i -> list("format" + i));
    encoded.clear();
    list("format1");
    assertEquals(List.of(), encoded);
    list("format0");
    assertEquals(List.of("a", "b"), encoded);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {";|[]", ";1|[1]", "1;;2;|[1,2]"})
  void anArrayOmitsEmptyElements(String elements, String expected) {
    var parts = Stream.of(elements.split(";", -1)).map(each -> each.getBytes(UTF_8));
    assertEquals(expected, new String(InstanceParts.jsonArray(parts), UTF_8));
  }

  private String list(String format) {
    var parts =
        ServiceView.at(store.local(), "shop", "cart")
            .select(Selection.ALL)
            .map(view -> InstanceParts.encoded(view, format, () -> encode(view)));
    return new String(InstanceParts.jsonArray(parts), UTF_8);
  }

  private byte[] encode(InstanceView view) {
    encoded.add(view.id());
    return (view.instance().port() + "x" + view.instance().weight()).getBytes(UTF_8);
  }

  private void put(String name, Bytes data) {
    submit(new Change.Put(SERVICE.child(name), data, InstanceStatus.none().attributes()));
  }

  private void submit(Change change) {
    store.submit(new Command.Transact(List.of(), List.of(change))).join();
  }
}

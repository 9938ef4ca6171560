package dev.muster.bridge.engine;

import dev.muster.discovery.instance.Health;
import dev.muster.store.core.Node;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Shows tests of other packages what a bridge would write to another product's registry. */
public final class ExportedCopies {
  private static final CopyOwner BRIDGE =
      new CopyOwner("default", "export", "0", BridgeSettings.Type.CONSUL, List.of());

  private ExportedCopies() {}

  /** Returns the health of each instance's copy, by the instance's id. */
  public static Map<String, Health> of(Node service) {
    return Entry.of(BRIDGE, service).stream().collect(Collectors.toMap(Entry::id, Entry::health));
  }
}

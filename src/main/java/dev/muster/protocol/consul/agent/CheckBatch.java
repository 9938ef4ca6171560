package dev.muster.protocol.consul.agent;

import dev.muster.compat.consul.agent.CheckDefinition;
import java.util.Map;

/**
 * The checks that one request registers for a service or a node.
 *
 * @param catalog whether these are catalog checks, whose status changes only when they are
 *     registered again
 * @param replace whether they replace all other checks of the service
 */
record CheckBatch(Map<String, CheckDefinition> byId, boolean catalog, boolean replace) {
  static CheckBatch of(String id, CheckDefinition check) {
    return new CheckBatch(Map.of(id, check), false, false);
  }

  void put(RegistrationEditor editor, String id, CheckDefinition check) {
    if (catalog) {
      editor.putCatalogCheck(id, check);
    } else {
      editor.putCheck(id, check);
    }
  }
}

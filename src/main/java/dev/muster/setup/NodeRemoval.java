package dev.muster.setup;

import static dev.muster.setup.SetupFiles.ADMIN_SETTINGS;
import static dev.muster.setup.SetupFiles.INVENTORY;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

/** Takes a node out of a cluster's directory, so that later runs write no files for it. */
public final class NodeRemoval {
  private NodeRemoval() {}

  /**
   * Renames the node's directory, which may have the only copy of a key or a setting. The inventory
   * changes last, so the same call finishes a removal that has failed.
   *
   * @return the names of the changed files
   * @throws IllegalArgumentException if the cluster has no such node, or no other
   */
  public static List<String> run(Path directory, String name, Instant now) throws IOException {
    var files = new SetupFiles(directory);
    Inventory inventory = files.readInventory();
    Node node = inventory.find(name);
    if (inventory.nodes().size() == 1) {
      throw new IllegalArgumentException(name + " is the cluster's only node.");
    }
    if (files.has(ADMIN_SETTINGS)) {
      String url = Pattern.quote("https://" + node.host().inUrl()) + ":[0-9]+";
      files.update(ADMIN_SETTINGS, files.read(ADMIN_SETTINGS).replaceFirst(url + ",|," + url, ""));
    }
    files.update(INVENTORY, inventory.without(node).text());
    if (files.has(name)) {
      Files.move(files.path(name), files.path(name + ".removed-" + now.toEpochMilli()));
    }
    files.commit();
    return files.plannedNames();
  }
}

package dev.muster.config.check;

import dev.muster.config.application.process.ProcessIndex;
import dev.muster.config.harm.Harm;
import dev.muster.config.harm.HarmFinding;
import dev.muster.config.harm.SyncedFolder;
import dev.muster.config.item.ConfigPages;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the harm {@code drop}: the readers that a change takes a whole file or folder from. */
final class Drops {
  private final Set<String> deleted;
  private final Set<String> missed = new HashSet<>();
  private final Set<String> applications = new HashSet<>();
  private final List<HarmFinding> folders = new ArrayList<>();

  Drops(Set<String> deleted) {
    this.deleted = deleted;
  }

  /** Notes a configuration if it misses a deleted file. */
  void add(Comparison comparison) {
    Set<String> files = comparison.missed(deleted);
    if (!files.isEmpty()) {
      missed.addAll(files);
      applications.add(comparison.client.app());
    }
  }

  /** Notes the folders that running hosts sync, and that the change leaves without an item. */
  void addFolders(ChangeImpact impact) {
    Set<String> synced =
        ProcessIndex.of(impact.state, impact.namespace).running(deleted, Set.of()).stream()
            .flatMap(process -> Stream.ofNullable(SyncedFolder.of(process.identity().labels())))
            .collect(Collectors.toCollection(TreeSet::new));
    for (String folder : synced) {
      List<String> items = deleted.stream().filter(item -> item.startsWith(folder)).toList();
      State after = impact.preview().after();
      if (!items.isEmpty()
          && ConfigPages.page(after, impact.namespace, folder, "", 1).items().isEmpty()) {
        String summary =
            "The change would empty a folder that 'muster sync' reads, and its hosts would delete"
                + " their copies of {items}.";
        folders.add(HarmFinding.of(Harm.DROP, summary, items, List.of()));
      }
    }
  }

  List<HarmFinding> findings() {
    List<HarmFinding> found = new ArrayList<>(folders);
    if (!missed.isEmpty()) {
      String summary =
          "The change would take {items} from {applications}, whose values would then change or"
              + " vanish. To keep them, move them to a file that is still read.";
      found.add(HarmFinding.of(Harm.DROP, summary, missed, applications));
    }
    return found;
  }
}

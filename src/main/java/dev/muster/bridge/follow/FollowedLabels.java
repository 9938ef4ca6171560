package dev.muster.bridge.follow;

import dev.muster.bridge.follow.ConfigSnapshot.SnapshotItem;
import dev.muster.bridge.follow.NamespaceSetup.LabelSnapshot;
import dev.muster.bridge.follow.NamespaceSetup.SetupLabel;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.label.write.LabelContents;
import dev.muster.config.label.write.LabelWriter;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.secret.Secrets;
import dev.muster.outbound.RemoteException;
import dev.muster.store.core.Limits;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Copies a region's Spring labels, and reads the files only of those that have changed. Blocks. */
record FollowedLabels(ReplicatedStore store, Secrets secrets, String namespace, RegionKeys keys) {
  /** As many as a source can have. */
  private static final int LABELS_MAX = 1_000;

  /** Writes and deletes the labels that differ, and adds a gap for each that stays different. */
  void sync(List<SetupLabel> wanted, List<FailoverGap> gaps) {
    Limits.requireAtMost("source.labelsMax", wanted.size(), LABELS_MAX, "labels");
    Map<String, String> marks =
        new HashMap<>(new StandbyRecord(store.local(), namespace).texts(StandbyRecord.LABELS));
    Set<String> names = wanted.stream().map(SetupLabel::name).collect(Collectors.toSet());
    marks.keySet().retainAll(names);
    for (SharedLabel label : SharedLabel.list(store.local(), namespace)) {
      if (!names.contains(label.label()) && !hasSource(label.namespace())) {
        FailoverGap.attempt(gaps, FailoverGap.LABEL, label.label(), () -> delete(label));
      }
    }
    for (SetupLabel label : wanted) {
      String name = label.name();
      if (!label.version().equals(marks.get(name)) || find(name) == null) {
        FailoverGap.attempt(gaps, FailoverGap.LABEL, name, () -> marks.put(name, write(name)));
      }
    }
    Follower.writeIfAny(
        store, new StandbyRecord(store.local(), namespace).putTexts(StandbyRecord.LABELS, marks));
  }

  private @Nullable SharedLabel find(String name) {
    return SharedLabel.find(store.local(), SharedLabel.namespace(namespace, name));
  }

  private boolean hasSource(String labelNamespace) {
    return store.local().tree().find(NamespaceNodes.source(labelNamespace)) != null;
  }

  private void delete(SharedLabel label) {
    new Namespaces(store).delete(label.namespace(), true, new Precondition.None()).join().orThrow();
  }

  /** Returns the version that it has written. */
  private String write(String name) {
    if (hasSource(SharedLabel.namespace(namespace, name))) {
      throw new RemoteException("This region's own source serves that label.");
    }
    LabelSnapshot snapshot = keys.label(name);
    SortedMap<String, LabelContents.File> files = new TreeMap<>();
    for (SnapshotItem item : snapshot.items()) {
      Content content = item.toContent();
      if (content == null) {
        encryptCopies(name, snapshot);
        throw new RemoteException("'%s': %s".formatted(item.name(), item.withheld()));
      }
      NamespaceNodes.item(namespace, item.name()); // Fails if the name is invalid.
      var metadata =
          new ItemMetadata(
              item.owner(), item.description(), new TreeMap<>(item.labels()), item.secret());
      files.put(item.name(), new LabelContents.File(content.validated(), metadata));
    }
    var writer = new LabelWriter(store, secrets, namespace);
    if (find(name) == null) {
      writer.createNamespace(name);
    }
    writer.put(
        store.local(),
        new LabelContents(name, snapshot.commit(), snapshot.refNames(), files),
        List.of());
    return snapshot.version();
  }

  /** Encrypts the files that have become secrets, even though their new values are withheld. */
  private void encryptCopies(String name, LabelSnapshot snapshot) {
    State state = store.local();
    SharedLabel label = find(name);
    if (label == null) {
      return;
    }
    LabelContents stored = LabelContents.of(state, label);
    LabelContents encrypted =
        stored.withSecrets(
            snapshot.items().stream()
                .filter(SnapshotItem::secret)
                .map(SnapshotItem::name)
                .toList());
    if (!encrypted.equals(stored)) {
      new LabelWriter(store, secrets, namespace).rewrite(state, encrypted, List.of());
    }
  }
}

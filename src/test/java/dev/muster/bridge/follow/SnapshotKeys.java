package dev.muster.bridge.follow;

import dev.muster.config.JsonRecords;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reads a whole namespace with its setup from another store, without HTTP. */
public record SnapshotKeys(
    Supplier<SetupReader> reader, Consumer<String> announcements, AtomicReference<String> version)
    implements RegionKeys {

  public SnapshotKeys(Supplier<SetupReader> reader, Consumer<String> announcements) {
    this(reader, announcements, new AtomicReference<>(""));
  }

  public static SetupReader.Rights rights(boolean hasConsent, boolean wantsAccess) {
    return new SetupReader.Rights(
        "bridge", true, false, hasConsent, wantsAccess, item -> true, namespace -> false);
  }

  @Override
  public ConfigSnapshot snapshot() {
    var snapshot =
        JsonRecords.decode(JsonRecords.encode(reader.get().read()), ConfigSnapshot.class);
    version.set(snapshot.version());
    return snapshot;
  }

  @Override
  public boolean hasChanged() {
    return !reader.get().versionOnly().version().equals(version.get());
  }

  @Override
  public NamespaceSetup.LabelSnapshot label(String name) {
    return reader.get().label(name);
  }

  @Override
  public void announcePromotion(String id) {
    announcements.accept(id);
  }
}

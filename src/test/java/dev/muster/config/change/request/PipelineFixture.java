package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.config.InterleavingStore;
import dev.muster.config.WriteResult;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.request.ChangePipeline.ReviewMode;
import dev.muster.config.change.request.ChangePipeline.Route;
import dev.muster.config.change.request.ChangeRequests.Actor;
import dev.muster.config.history.Retention;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.BundleChanges;
import dev.muster.config.transfer.archive.ContentTypes;
import dev.muster.error.ErrorCode;
import dev.muster.service.Errors;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A namespace in an in-memory store, and the steps that import files into it. */
abstract class PipelineFixture {
  static final Precondition ANY = new Precondition.None();
  static final Publication ANN = new Publication("ann", "update");
  static final Route DIRECT = new Route(ReviewMode.NEVER, null, "ann", 0);
  static final Route REVIEWED = new Route(ReviewMode.ALWAYS, null, "ann", 0);

  long skippedMillis;
  final LocalStore store =
      new LocalStore(() -> System.currentTimeMillis() + skippedMillis, Runnable::run);
  final Deque<Runnable> concurrentWrites = new ArrayDeque<>();
  final Secrets secrets = new Secrets(TestMasterKeys.of("k"));
  final DirectChanges items = new DirectChanges(store, secrets);
  final ChangeRequests requests = new ChangeRequests(store, secrets);
  ChangePipeline pipeline =
      new ChangePipeline(requests).withStore(InterleavingStore.wrap(store, concurrentWrites));

  @BeforeEach
  void createNamespace() {
    new Namespaces(store).put("n", "", ANY).join();
  }

  @AfterEach
  void close() {
    store.close();
  }

  void configure(NamespaceQuota.Update quota, ChangeRule.Update rule) {
    var update = new Namespaces.NamespaceUpdate("", Retention.Update.NONE, null, quota, rule, null);
    assertInstanceOf(WriteResult.Written.class, new Namespaces(store).put("n", update, ANY).join());
  }

  void put(String item, String text) {
    put(item, "text/plain", text, MetadataChange.NONE);
  }

  void put(String item, String type, String text, MetadataChange metadata) {
    Content content = new Content(type, Bytes.utf8(text));
    assertInstanceOf(
        WriteResult.Written.class, items.put("n", item, content, metadata, ANN, ANY).join());
  }

  Node node(String item) {
    return Objects.requireNonNull(Configs.find(store.local(), "n", item), item);
  }

  /** Returns the text of all items by name. */
  Map<String, String> contents() {
    Map<String, String> contents = new TreeMap<>();
    ConfigPages.page(store.local(), "n", "", "", Integer.MAX_VALUE)
        .items()
        .forEach(item -> contents.put(item.name(), item.node().data().utf8()));
    return contents;
  }

  /** Plans to mirror a directory. */
  Submission prepare(Map<String, String> files, Route route) {
    Bundle.Builder bundle = new Bundle.Builder();
    files.forEach((name, text) -> {
      byte[] bytes = Bytes.utf8(text).array();
      bundle.add(name, name, ContentTypes.of(name, bytes), bytes);
    });
    return prepare(
        BundleChanges.of(store.local(), "n", "", bundle.build(""), BundleChanges.Mode.MIRROR),
        route);
  }

  Submission prepare(List<ItemChange> changes, Route route) {
    return pipeline.prepare(store.local(), new ChangeSet("n", changes, ANN), route);
  }

  ChangeRequest request(long number) {
    return Objects.requireNonNull(ChangeRequest.find(store.local(), "n", number));
  }

  WriteResult publish(long number) {
    return requests.publish("n", number, new Actor("ann", any -> {}), null).join();
  }

  static List<ErrorCode> codes(List<Blocker> blockers) {
    return blockers.stream().map(blocker -> Errors.of(blocker.error()).code()).toList();
  }

  static Map<String, String> files(int count, int bytes, String fill) {
    Map<String, String> files = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      files.put("app-%d/file-%d.txt".formatted(i % 50, i), i + fill.repeat(bytes));
    }
    return files;
  }

  /** Returns 600 files that need four batches, because their long names cannot be staged. */
  static SortedMap<String, String> fourBatches(int bytes, String fill) {
    SortedMap<String, String> files = new TreeMap<>();
    for (int i = 0; i < 600; i++) {
      files.put("%03d%s.txt".formatted(i, "n".repeat(2_000)), i + fill.repeat(bytes));
    }
    return files;
  }
}

package dev.muster.config.change;

import dev.muster.config.ConfigLimits;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.schema.ContentValidator;
import dev.muster.config.schema.Schemas.Schema;
import dev.muster.config.schema.Schemas.Scope;
import dev.muster.config.schema.Violation;
import dev.muster.error.ErrorCode;
import dev.muster.format.Format;
import dev.muster.format.schema.SchemaCheck;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Validates existing items against a new schema on each attempt to write it. Valid contents are
 * cached across attempts, so that the write can succeed in a busy namespace. Not thread-safe.
 */
final class ExistingItems {
  /** An item's first violation. */
  record ItemViolation(String item, String pointer, int line, String message) {}

  private final String target;
  private final Scope scope;
  private final SchemaCheck check;
  private final boolean allowViolations;
  private final Path path;

  /** Valid contents, with the format that they were validated as. */
  private final IdentityHashMap<Bytes, Format> validContents = new IdentityHashMap<>();

  private final List<ItemViolation> violations = new ArrayList<>();
  private int items;
  private long bytes;
  private long startNanos;

  ExistingItems(
      String namespace, String target, Scope scope, SchemaCheck check, boolean allowViolations) {
    this.target = target;
    this.scope = scope;
    this.check = check;
    this.allowViolations = allowViolations;
    this.path = Configs.path(namespace, target);
  }

  String target() {
    return target;
  }

  /** Returns a rejection, or null if all items are valid or violations are allowed. */
  @Nullable Rejected check(State state) {
    Node node = state.tree().find(path);
    if (allowViolations || node == null) {
      return null;
    }
    violations.clear();
    items = 0;
    bytes = 0;
    startNanos = System.nanoTime();
    if (scope == Scope.ITEM) {
      scan(target, node);
    } else {
      scanFolder(target, node);
    }
    return violations.isEmpty()
        ? null
        : new Rejected(
            ErrorCode.ITEMS_VIOLATE_SCHEMA,
            "Item '"
                + violations.get(0).item
                + "' violates the schema: "
                + violations.get(0).message()
                + " Publish valid content first, or use ?existing=allow.",
            Map.of("problems", List.copyOf(violations)));
  }

  private void scanFolder(String name, Node folder) {
    for (Map.Entry<String, Node> child : folder.children().entrySet()) {
      if (violations.size() == ConfigLimits.VIOLATIONS_MAX) {
        return;
      }
      String childName = name + '/' + child.getKey();
      scan(childName, child.getValue());
      scanFolder(childName, child.getValue());
    }
  }

  private void scan(String name, Node node) {
    if (!Configs.isItem(node)) {
      return;
    }
    Content content = Content.of(node);
    if (content.isEncrypted()) {
      return; // Violations could leak the secret, so it is validated on its next publish.
    }
    items++;
    bytes += content.data().length();
    Limits.requireAtMost("schema.items", items, ConfigLimits.SCHEMA_ITEMS_MAX, "items to check");
    Limits.requireAtMost(
        "schema.items.bytes", bytes, ConfigLimits.SCHEMA_ITEMS_BYTES_MAX, "bytes to check");
    Limits.requireAtMost(
        "schema.items.time",
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos),
        ConfigLimits.SCHEMA_ITEMS_MILLIS_MAX,
        "ms of validation");
    if (content.format(name) == validContents.get(content.data())) {
      return;
    }
    List<Violation> found =
        ContentValidator.violations(name, new Schema(target, scope, node), check, content);
    if (found.isEmpty()) {
      validContents.put(content.data(), content.format(name));
    } else {
      Violation first = found.get(0);
      violations.add(new ItemViolation(name, first.pointer(), first.line(), first.message()));
    }
  }

  /** Returns a guard that the validated items are unchanged; empty if violations are allowed. */
  Optional<Guard> unchangedGuard(State state) {
    if (allowViolations) {
      return Optional.empty();
    }
    Node node = state.tree().find(path);
    if (node == null) {
      return Optional.of(new Guard.Absent(path));
    }
    return Optional.of(
        scope == Scope.ITEM
            ? new Guard.Modified(path, node.stat().modifiedRevision())
            : new Guard.Unchanged(path, node.stat().subtreeRevision()));
  }
}

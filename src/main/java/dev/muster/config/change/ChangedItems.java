package dev.muster.config.change;

import dev.muster.audit.AuditEntry;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.Segments;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the items of a change for its audit record: those that get a release, and those in the
 * canary or change request that it writes. It looks only at what is stored, and so does not depend
 * on the kind of change. The results are resources, such as {@code namespaces/shop/configs/a.yml}.
 */
public final class ChangedItems {
  private static final Pattern SUBJECT = Pattern.compile("namespaces/([^/]+)/([^/]+)/?(.*)");

  private final State state;
  private final SortedSet<String> items = new TreeSet<>();

  private ChangedItems(State state) {
    this.state = state;
  }

  /** Returns the name that the audit log uses for an item. */
  public static String resource(String namespace, String item) {
    return "namespaces/" + namespace + "/configs/" + item;
  }

  /** Returns the items that a command would change in a state. */
  public static SortedSet<String> of(State before, Command command) {
    ChangedItems found = new ChangedItems(before);
    if (command instanceof Command.Transact transaction) {
      transaction.changes().stream()
          .filter(change -> !(change instanceof Change.Require))
          .forEach(found::add);
    }
    return found.items;
  }

  /**
   * Adds its items to the entry of a change that the cluster has made by itself. They are not part
   * of the replicated event, where they could make the change's transaction too large.
   */
  public static AuditEntry addTo(AuditEntry entry, State after) {
    Matcher subject = SUBJECT.matcher(entry.subject());
    if (!subject.matches() || subject.group(2).equals("configs")) {
      return entry;
    }
    String namespace = subject.group(1);
    ChangedItems found = new ChangedItems(after);
    if (entry.revision() > 0) {
      Releases.createdBy(after, namespace, entry.revision())
          .keySet()
          .forEach(item -> found.add(namespace, item));
    }
    String request = entry.facts().get("request");
    if (request != null) {
      found.addRequest(namespace, Long.parseLong(request));
    } else if (subject.group(2).equals("change-requests")) {
      found.addRequest(namespace, Long.parseLong(subject.group(3)));
    } else if (subject.group(2).equals("rollouts")) {
      found.add(namespace, subject.group(3));
    }
    return entry.withItems(List.copyOf(found.items));
  }

  private void add(Change change) {
    Path path = change.path();
    boolean deletesSubtree =
        change instanceof Change.Drop || change instanceof Change.DeleteSubtree;
    if (isBelow(path, Releases.ALL, 2)) {
      add(path.segment(1), Segments.decode(path.segment(2)));
    } else if (isBelow(path, Rollouts.ALL, 2)) {
      String item = Rollouts.item(path);
      if (item.isEmpty()) {
        addRequest(path.segment(2), Rollouts.sharedPlanRequest(path));
      } else {
        add(path.segment(2), item);
      }
    } else if (isBelow(path, ChangeRequest.ALL, 2)) {
      addIfOpenRequest(path);
    } else if (isBelow(path, NamespaceNodes.CONFIG, 1) && deletesSubtree) {
      addSubtree(path, state.tree().find(path));
    }
  }

  private static boolean isBelow(Path path, Path root, int levelsMin) {
    return path.depth() >= root.depth() + levelsMin && path.isAtOrUnder(root);
  }

  /** A write also evicts closed requests, which is no change of their items. */
  private void addIfOpenRequest(Path path) {
    Path requestPath = path.ancestor(ChangeRequest.ALL.depth() + 2);
    Node node = state.tree().find(requestPath);
    ChangeRequest request = node == null ? null : ChangeRequest.read(requestPath.name(), node);
    if (request != null && request.resolution() != null) {
      return;
    }
    if (path.depth() > requestPath.depth()) {
      add(path.segment(2), Segments.decode(path.segment(requestPath.depth())));
    } else if (request != null) {
      request.itemNames().forEach(item -> add(path.segment(2), item));
    }
  }

  private void addRequest(String namespace, long number) {
    ChangeRequest request = ChangeRequest.find(state, namespace, number);
    if (request != null) {
      request.itemNames().forEach(item -> add(namespace, item));
    }
  }

  private void addSubtree(Path path, @Nullable Node node) {
    if (node == null) {
      return;
    }
    if (Configs.isItem(node)) {
      add(path.segment(1), Configs.name(path));
    }
    node.children().forEach((name, child) -> addSubtree(path.trustedChild(name), child));
  }

  private void add(String namespace, String item) {
    items.add(resource(namespace, item));
  }
}

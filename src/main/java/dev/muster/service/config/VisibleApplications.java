package dev.muster.service.config;

import dev.muster.access.permission.Verb;
import dev.muster.config.application.Application;
import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The applications that a caller may know of: those of which it may read an own item or the
 * service. A shared file does not reveal its readers. Use it on a worker if the caller may not read
 * all items.
 */
public final class VisibleApplications {
  private static final Pattern WORD = Pattern.compile("[^\\s'\",:()]*[^\\s'\",:().]");

  private final Call call;
  private final State state;
  private final String namespace;

  private final boolean isLimited;
  private @Nullable ApplicationIndex index;

  public VisibleApplications(Call call, State state, String namespace) {
    this.call = call;
    this.state = state;
    this.namespace = namespace;
    this.isLimited = isLimited(call, namespace);
  }

  /** An update of the index may take long, so it is found when needed. */
  private ApplicationIndex index() {
    if (index == null) {
      index = ApplicationIndex.of(state, namespace);
    }
    return index;
  }

  public static boolean isLimited(Call call, String namespace) {
    return call.hides(Addresses.configs(namespace));
  }

  public boolean includes(String name) {
    return includesCredentials(name)
        || call.isAllowed(Verb.READ, Addresses.service(namespace, name));
  }

  /**
   * Returns whether the caller may learn an application's credentials and the grants that they
   * lack. That takes one of its own items, because every consumer may read its service.
   */
  public boolean includesCredentials(String name) {
    if (!isLimited || name.equals(LayerName.DEFAULTS)) {
      return true;
    }
    List<String> usual =
        Stream.of(".yml", ".yaml", ".properties", ".json")
            .map(name::concat)
            .filter(this::includesItem)
            .toList();
    Map<String, Node> files = state.tree().children(NamespaceNodes.configs(namespace));
    if (usual.stream().anyMatch(files::containsKey)) {
      return true;
    }
    // An application whose first file is pending, or whose last is deleted, is not in the index.
    Application known = index().find(name);
    return known == null ? !usual.isEmpty() : known.items().stream().anyMatch(this::includesItem);
  }

  public boolean includesItem(String item) {
    return !isLimited || call.isAllowed(Verb.READ, Addresses.item(namespace, item));
  }

  /** Returns the words of a reason, as far as the caller may see them. */
  public String describe(Reason reason) {
    // An application names its own clients and keys, often after the service of another team.
    String checked =
        reason
            .without(ReasonKind.FAILED_CALLS)
            .without(ReasonKind.NEW_FAILURES)
            .without(ReasonKind.CHANGED_KEYS)
            .text(this::maySee);
    String redacted = redact(checked);
    return redacted.equals(checked) ? reason.text(this::maySee) : redacted;
  }

  private boolean maySee(Reason.Statement statement) {
    String subject = statement.values().isEmpty() ? "" : statement.values().get(0);
    return switch (statement.kind()) {
      case CHECK_OUTPUT -> call.isAllowed(Verb.READ, Addresses.service(namespace, subject));
      case NEW_FAILURES, NO_WORK, ALL_OVERRIDE, TOPICS_NOT_JUDGED -> includes(subject);
      case CHANGED_ITEM -> includesItem(subject);
      case CHANGED_KEYS, START_REPORT ->
          call.isAllowed(Verb.READ, Addresses.item(namespace, subject))
              && !Deliveries.mayQuoteSecret(state, namespace, subject);
      default -> true;
    };
  }

  /**
   * Returns a stored reason, or a general one if it names a hidden application or one of its files.
   */
  public String redact(String reason) {
    ApplicationIndex all = isLimited ? index() : null;
    // The namespace in a suggested command may also be the name of an application.
    boolean reveals =
        all != null
            && WORD.matcher(reason.replace("'muster -n " + namespace + " ", "'muster "))
                .results()
                .map(MatchResult::group)
                .anyMatch(word ->
                    all.find(word) != null
                        ? !includes(word)
                        : word.contains(".")
                            && (LayerName.parse(word) != null || !all.readers(word).isEmpty())
                            && !includesItem(word));
    return reveals ? "The cause is in an application or a file that you may not read." : reason;
  }
}

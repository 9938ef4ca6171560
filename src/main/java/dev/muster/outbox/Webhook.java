package dev.muster.outbox;

import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A webhook, stored at {@code /muster/webhooks/{namespace}/{name}}.
 *
 * @param id the revision that created it, which a later webhook of the same name does not share
 * @param revision the revision that last changed its stored settings
 * @param savedRevision the revision at which an administrator last saved it. It is the earlier one
 *     if Muster has encrypted the URL since, which must not resume a disabled webhook
 * @param isRestored whether it comes from a backup, and has not been saved since
 */
public record Webhook(
    String namespace,
    String name,
    long id,
    long revision,
    long savedRevision,
    boolean isRestored,
    Settings settings) {
  private static final String SAVED_REVISION = "saved-revision";
  private static final String RESTORED = "restored";

  public enum Format {
    /** A JSON event, as in the Standard Webhooks specification. */
    STANDARD,
    /** A message for Slack's incoming webhooks, whose URL is a credential. */
    SLACK;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * What an administrator has configured.
   *
   * @param url the URL to show, which is only the origin if the URL is encrypted
   * @param events filters for {@link EventType#matches}; empty for all events
   * @param encryptedUrl empty if the URL is stored in plain text
   * @param encryptedSecret empty if deliveries are not signed
   */
  public record Settings(
      String url, Format format, List<String> events, String encryptedUrl, String encryptedSecret) {

    public PSortedMap<String, String> attributes() {
      return TreePMap.singleton("url", url)
          .plus("format", format.name())
          .plus("events", String.join(",", events))
          .plus("encrypted-url", encryptedUrl)
          .plus("encrypted-secret", encryptedSecret);
    }

    public Settings withUrl(String shown, String encrypted) {
      return new Settings(shown, format, events, encrypted, encryptedSecret);
    }

    private static Settings of(PSortedMap<String, String> attributes) {
      String events = attributes.getOrDefault("events", "");
      return new Settings(
          attributes.getOrDefault("url", ""),
          Format.valueOf(attributes.getOrDefault("format", Format.STANDARD.name())),
          events.isEmpty() ? List.of() : List.of(events.split(",")),
          attributes.getOrDefault("encrypted-url", ""),
          attributes.getOrDefault("encrypted-secret", ""));
    }
  }

  public static Path path(String namespace, String name) {
    return NamespaceNodes.webhooks(namespace).child(name);
  }

  /** Returns the name that an encrypted field is bound to, so that it cannot be moved. */
  public static String credentialOwner(String name, String field) {
    return "webhooks/" + name + "/" + field;
  }

  public static @Nullable Webhook find(State state, String namespace, String name) {
    Node node = state.tree().find(path(namespace, name));
    return node == null ? null : read(namespace, name, node);
  }

  /** Returns a namespace's webhooks, sorted by name. */
  public static List<Webhook> list(State state, String namespace) {
    return state.tree().children(NamespaceNodes.webhooks(namespace)).entrySet().stream()
        .map(child -> read(namespace, child.getKey(), child.getValue()))
        .toList();
  }

  /** Returns the webhooks of all namespaces. */
  public static List<Webhook> listAll(State state) {
    return state.tree().children(NamespaceNodes.WEBHOOKS).keySet().stream()
        .flatMap(name -> list(state, name).stream())
        .toList();
  }

  private static Webhook read(String namespace, String name, Node node) {
    String saved = node.attributes().get(SAVED_REVISION);
    return new Webhook(
        namespace,
        name,
        node.stat().createdRevision(),
        node.stat().modifiedRevision(),
        saved == null ? node.stat().modifiedRevision() : Long.parseLong(saved),
        node.attributes().containsKey(RESTORED),
        Settings.of(node.attributes()));
  }

  /** Returns the attributes that store the same settings in another form. */
  public PSortedMap<String, String> rewrittenAs(Settings same) {
    var attributes = same.attributes().plus(SAVED_REVISION, Long.toString(savedRevision));
    return isRestored ? attributes.plus(RESTORED, "true") : attributes;
  }

  /**
   * Returns the change that disables this webhook in a restored cluster, which may be a rehearsal
   * beside the original.
   */
  public Change markRestored() {
    return new Change.SetAttributes(
        path(namespace, name), rewrittenAs(settings).plus(RESTORED, "true"));
  }

  public boolean subscribesTo(EventType type) {
    return settings.events.isEmpty() || settings.events.stream().anyMatch(type::matches);
  }
}

package dev.muster.config.effective;

import dev.muster.config.item.Content;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.State;
import jakarta.inject.Singleton;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What clients are configured with. Small configurations are computed in a millisecond; of others,
 * {@link #layersAtOnce} and {@link #isLong} tell before.
 */
@Singleton
public class EffectiveConfigs {
  private final ParsedItems parsed = new ParsedItems();
  private final Secrets secrets;

  EffectiveConfigs(Secrets secrets) {
    this.secrets = secrets;
  }

  /**
   * The layers of a client's configuration. Their revision is a function of the state, so that a
   * client may compare it with what another node has told. Secrets are ignored.
   *
   * @throws EffectiveException if there are none
   */
  public Layers layers(State state, Client client) {
    return layers(state, client, secret -> false);
  }

  /** As {@link #layers(State, Client)}, with the secrets and canaries of a caller. */
  public Layers layers(State state, Client client, Viewer viewer) {
    ParsedItems items = parsed.of(client);
    Layers layers =
        LayerSearch.find(
            state, client, viewer, decrypting(state, client.namespace(), items, items::get));
    ConfigServerRules rules = client.configServer();
    return rules == null ? layers : EncryptedValues.decrypt(layers, rules.cipher(), viewer);
  }

  /** What is secret is parsed each time: nothing of it is kept. */
  private ParsedItems.Reader decrypting(
      State state, String namespace, ParsedItems parser, ParsedItems.Reader plain) {
    return (item, node) -> {
      Content content = Content.of(node);
      return content.isSealed()
          ? parser.parse(
              item, content.with(secrets.open(state, namespace, item, content.data()), false))
          : plain.read(item, node);
    };
  }

  /**
   * As {@link #layers}, but absent if finding them may take long, since some of them have not been
   * read since they were changed.
   */
  public @Nullable Layers layersAtOnce(State state, Client client, Viewer viewer) {
    ConfigServerRules rules = client.configServer();
    if (rules != null && rules.hasWildcards()) {
      return null;
    }
    try {
      Layers layers = LayerSearch.find(state, client, viewer, parsed.of(client).atOnce());
      return rules != null && EncryptedValues.areIn(layers, rules.cipher()) ? null : layers;
    } catch (ParsedItems.TooLongException unparsed) {
      return null;
    }
  }

  /** As {@link #layers}, of a state that nobody will ask for again: nothing of it is kept. */
  public Layers layersOnce(State state, Client client, Viewer viewer) {
    return LayerSearch.find(
        state, client, viewer, decrypting(state, client.namespace(), parsed, parsed::once));
  }

  /** Whether merging these takes long. */
  public static boolean isLong(Layers layers) {
    return layers.extent().isLong();
  }

  /**
   * The configuration.
   *
   * @param resolve whether references are resolved, rather than shown as they are written
   * @throws EffectiveException if there is none
   */
  public static Effective merge(Layers layers, boolean resolve) {
    return Effective.of(layers, resolve);
  }

  /** Lists the applications of a namespace. Parses its layers, so call it on a worker. */
  public Applications applications(State state, String namespace) {
    return Applications.find(state, namespace, "", parsed::get);
  }

  /** Returns a check of the configurations that use the written or deleted items. */
  public PublishCheck check(
      State state, String namespace, Set<String> written, Predicate<String> mayReveal) {
    return new PublishCheck(
        state,
        namespace,
        written,
        mayReveal,
        parsed.atOnce(),
        decrypting(state, namespace, parsed, parsed::get));
  }

  /** What looks for a key in all items of a namespace, once; that takes long. */
  public KeySearch keys(State state, String namespace) {
    return new KeySearch(state, namespace, this, parsed);
  }
}

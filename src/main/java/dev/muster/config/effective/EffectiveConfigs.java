package dev.muster.config.effective;

import dev.muster.config.item.Content;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.State;
import jakarta.inject.Singleton;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Computes effective configurations. Small ones take about a millisecond and can run on an event
 * loop; {@link #layersAtOnce} and {@link Extent#isLong} identify those that need a worker.
 */
@Singleton
public class EffectiveConfigs {
  private final ParsedItems parsed = new ParsedItems();
  private final Secrets secrets;

  EffectiveConfigs(Secrets secrets) {
    this.secrets = secrets;
  }

  /**
   * Returns a client's layers, without secrets. Their revision depends only on the state, so a
   * client can compare revisions from different nodes.
   *
   * @throws EffectiveException if a layer is unreadable, missing, circular or too large
   */
  public Layers layers(State state, Client client) {
    return layers(state, client, secret -> false);
  }

  /** Like {@link #layers(State, Client)}, but includes the caller's secrets and canaries. */
  public Layers layers(State state, Client client, Viewer viewer) {
    ParsedItems items = parsed.of(client);
    Layers layers =
        LayerSearch.find(
            state, client, viewer, decrypting(state, client.namespace(), items, items::get));
    ConfigServerRules rules = client.configServer();
    return rules == null ? layers : EncryptedValues.decrypt(layers, rules.cipher(), viewer);
  }

  /**
   * Returns a reader that also decrypts secrets. They are parsed every time, so that no plaintext
   * is cached.
   */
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
   * Like {@link #layers}, but returns null if the search needs slow parsing or decryption and must
   * run on a worker.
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

  /**
   * Like {@link #layers}, but adds nothing to the cache. Use it for a temporary state, such as a
   * preview.
   */
  public Layers layersOnce(State state, Client client, Viewer viewer) {
    return LayerSearch.find(
        state, client, viewer, decrypting(state, client.namespace(), parsed, parsed::once));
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

  /** Returns a single-use search over all items of a namespace. Run it on a worker. */
  public KeySearch keys(State state, String namespace) {
    return new KeySearch(state, namespace, this, parsed);
  }
}

package dev.muster.config.effective;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.ConfigServerRules;
import dev.muster.config.effective.layer.ConfigSize;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.search.EncryptedValues;
import dev.muster.config.effective.search.LayerSearch;
import dev.muster.config.item.Content;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/**
 * Computes effective configurations. Small ones take about a millisecond and can run on an event
 * loop; {@link #tryLayersInline} and {@link ConfigSize#isLarge} identify those that need a worker.
 */
@Singleton
public class EffectiveConfigs {
  private final ParsedItemCache parsed = ParsedItemCache.SHARED;
  private final Secrets secrets;

  public EffectiveConfigs(Secrets secrets) {
    this.secrets = secrets;
  }

  /**
   * Returns a client's layers, without secrets. Their revision depends only on the state, so a
   * client can compare revisions from different nodes.
   *
   * @throws EffectiveException if a layer is unreadable, missing, circular or too large
   */
  public Layers layers(State state, ClientSpec client) {
    return layers(state, client, secret -> false);
  }

  /** Like {@link #layers(State, ClientSpec)}, but includes the caller's secrets and canaries. */
  public Layers layers(State state, ClientSpec client, Viewer viewer) {
    ParsedItemCache items = parsed.forClient(client);
    Layers layers =
        LayerSearch.find(
            state, client, viewer, decryptingReader(state, client.namespace(), items, items::get));
    ConfigServerRules rules = client.configServer();
    return rules == null ? layers : EncryptedValues.decrypt(layers, rules.cipher(), viewer);
  }

  /**
   * Returns a reader that also decrypts secrets. They are parsed every time, so that the cache of
   * parsed items has no plaintext.
   */
  private ParsedItemCache.Reader decryptingReader(
      State state, String namespace, ParsedItemCache parser, ParsedItemCache.Reader plain) {
    return (item, node) -> {
      Content content = Content.of(node);
      return content.isEncrypted()
          ? parser.parse(
              item,
              content.withData(secrets.decrypt(state, namespace, item, content.data()), false))
          : plain.read(item, node);
    };
  }

  /**
   * Like {@link #layers}, but returns null if the search needs slow parsing or decryption and must
   * run on a worker.
   */
  public @Nullable Layers tryLayersInline(State state, ClientSpec client, Viewer viewer) {
    ConfigServerRules rules = client.configServer();
    if (rules != null && rules.hasWildcards()) {
      return null;
    }
    try {
      Layers layers =
          LayerSearch.find(state, client, viewer, parsed.forClient(client).inlineReader());
      return rules != null && EncryptedValues.needDecryption(layers, rules.cipher())
          ? null
          : layers;
    } catch (ParsedItemCache.NeedsWorkerException e) {
      return null;
    }
  }

  /**
   * Like {@link #layers}, but adds nothing to the cache. Use it for a temporary state, such as a
   * preview.
   */
  public Layers layersUncached(State state, ClientSpec client, Viewer viewer) {
    ParsedItemCache items = parsed.forClient(client);
    return LayerSearch.find(
        state,
        client,
        viewer,
        decryptingReader(state, client.namespace(), items, items::peekOrParse));
  }

  /** Decrypts a secret and parses it by a client's rules. */
  public ParsedItem readSecret(State state, ClientSpec client, String item, Node node) {
    ParsedItemCache parser = parsed.forClient(client);
    return decryptingReader(state, client.namespace(), parser, parser::get).read(item, node);
  }

  /** Returns a single-use search over all items of a namespace. Run it on a worker. */
  public KeySearch keySearch(State state, String namespace) {
    return new KeySearch(state, namespace, this, parsed);
  }
}

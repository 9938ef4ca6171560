package dev.muster.config.effective.search;

import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.Layer;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.layer.Layers.Ignored;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.secret.TextCipher;
import dev.muster.format.Property;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jboss.logging.Logger;

/** Decrypts Spring's {@code {cipher}} values. A layer that has one is treated as a secret. */
public final class EncryptedValues {
  private static final Logger LOG = Logger.getLogger(EncryptedValues.class);

  private EncryptedValues() {}

  /**
   * Returns whether there is anything to decrypt. Without a key, decryption is left to the client.
   */
  public static boolean needDecryption(Layers layers, TextCipher cipher) {
    return cipher.hasKey() && layers.layers().stream().anyMatch(layer -> count(layer) > 0);
  }

  /** Decrypts the layers, and withholds those that the viewer may not reveal. Can be slow. */
  public static Layers decrypt(Layers layers, TextCipher cipher, Viewer viewer) {
    if (!needDecryption(layers, cipher)) {
      return layers;
    }
    EffectiveException.checkLimit(
        "encrypted values",
        layers.layers().stream().mapToLong(EncryptedValues::count).sum(),
        EffectiveLimits.ENCRYPTED_VALUES_MAX);
    List<Layer> decrypted = new ArrayList<>();
    Set<Ignored> ignored = new LinkedHashSet<>(layers.ignored());
    for (Layer layer : layers.layers()) {
      if (count(layer) == 0) {
        decrypted.add(layer);
      } else if (viewer.mayReveal(layer.item())) {
        decrypted.add(layer.withSecrets(decrypt(layer, cipher)));
      } else {
        ignored.add(Ignored.secret(layer.item()));
      }
    }
    return new Layers(
        decrypted, List.copyOf(ignored), layers.profiles(), layers.revision(), layers.size());
  }

  /** As in Config Server, a value that cannot be decrypted moves to {@code invalid.KEY}. */
  private static Map<String, Property> decrypt(Layer layer, TextCipher cipher) {
    Map<String, Property> properties = new LinkedHashMap<>(layer.properties());
    List<Integer> failedLines = new ArrayList<>();
    layer
        .properties()
        .forEach((key, property) -> {
          if (isEncrypted(property)) {
            Optional<String> plain =
                cipher.decrypt(property.value().substring(TextCipher.MARKER.length()));
            String name = plain.isPresent() ? key : "invalid." + key;
            properties.remove(key);
            properties.put(name, property.withText(plain.orElse("<n/a>")));
            if (plain.isEmpty()) {
              failedLines.add(property.line());
            }
          }
        });
    if (!failedLines.isEmpty()) {
      LOG.warnf("Cannot decrypt the {cipher} values of %s in lines %s", layer.item(), failedLines);
    }
    return properties;
  }

  /** Returns the number of encrypted values in a layer. */
  public static long count(Layer layer) {
    return layer.properties().values().stream().filter(EncryptedValues::isEncrypted).count();
  }

  private static boolean isEncrypted(Property property) {
    return property.value().startsWith(TextCipher.MARKER);
  }
}

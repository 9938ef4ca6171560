package dev.muster.config.effective.layer;

import dev.muster.config.secret.TextCipher;
import java.util.List;

/**
 * Selects the rules of Spring Cloud Config Server for a client, instead of Muster's own.
 *
 * @param searchPaths the folders to search after the root, lowest first; may contain {@code *} and
 *     {@code **}
 * @param cipher decrypts the {@code {cipher}} values
 */
public record ConfigServerRules(List<String> searchPaths, TextCipher cipher) {
  public boolean hasWildcards() {
    return searchPaths.stream().anyMatch(path -> path.contains("*"));
  }
}

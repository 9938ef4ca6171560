package dev.muster.config.effective.layer;

import dev.muster.config.secret.TextCipher;
import java.util.List;

/**
 * Makes a client's layer search follow Spring Cloud Config Server's rules instead of Muster's.
 *
 * @param searchPaths the folders to search after the root, lowest precedence first; may contain
 *     {@code *} and {@code **}
 * @param cipher decrypts the {@code {cipher}} values
 */
public record ConfigServerRules(List<String> searchPaths, TextCipher cipher) {
  public boolean hasWildcards() {
    return searchPaths.stream().anyMatch(path -> path.contains("*"));
  }
}

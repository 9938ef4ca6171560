package dev.muster.subscription;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The software that a client runs: the first product in its user agent. Both parts are short, and
 * contain nothing that JSON or a metric label would have to escape.
 *
 * @param version empty if the user agent has none
 */
public record Library(String name, String version) {
  /** Matches {@code name/1.2}, Eureka's {@code name/v1.2} and Nacos's {@code name:v1.2}. */
  private static final Pattern PRODUCT =
      Pattern.compile("([A-Za-z][\\w.+-]{0,47})(?:[/:]v?(\\d[\\w.+-]{0,31}))?");

  /** Returns null if the user agent does not start with a product name. */
  public static @Nullable Library of(String userAgent) {
    Matcher product = PRODUCT.matcher(userAgent);
    return product.lookingAt()
        ? new Library(product.group(1), product.group(2) == null ? "" : product.group(2))
        : null;
  }

  /** Returns a user agent's library as {@code name/version}, or null if it names none. */
  public static @Nullable String text(String userAgent) {
    Library library = of(userAgent);
    if (library == null) {
      return null;
    }
    return library.version.isEmpty() ? library.name : library.name + "/" + library.version;
  }
}

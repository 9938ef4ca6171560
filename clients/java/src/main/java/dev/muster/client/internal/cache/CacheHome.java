package dev.muster.client.internal.cache;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Chooses the place of a cache, which is a directory or a file, if the user has set none. */
public final class CacheHome {
  private CacheHome() {}

  /**
   * Returns {@code muster/NAME} in {@code $XDG_CACHE_HOME}, or else in {@code $HOME/.cache}, or
   * else in {@code .cache} of the account's home. If that does not exist yet, an existing cache in
   * the account's home stays in use, so that setting a variable loses no cache.
   */
  public static Path resolve(String name) {
    return resolve(name, System.getenv(), System.getProperty("user.home"));
  }

  static Path resolve(String name, Map<String, String> environment, String accountHome) {
    // Java gives "?" as the home of a user ID without an account.
    Path inAccount = Path.of(accountHome.equals("?") ? "/" : accountHome, ".cache", "muster", name);
    return absolutePath(environment, "XDG_CACHE_HOME")
        .or(() -> absolutePath(environment, "HOME").map(home -> home.resolve(".cache")))
        .map(caches -> caches.resolve("muster").resolve(name))
        .filter(preferred -> Files.exists(preferred) || !Files.exists(inAccount))
        .orElse(inAccount);
  }

  /** The XDG specification says to ignore an empty or relative value. */
  private static Optional<Path> absolutePath(Map<String, String> environment, String variable) {
    return Optional.ofNullable(environment.get(variable)).map(Path::of).filter(Path::isAbsolute);
  }
}

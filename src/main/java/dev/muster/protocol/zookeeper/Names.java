package dev.muster.protocol.zookeeper;

import dev.muster.core.InvalidPathException;
import dev.muster.core.LimitExceededException;
import dev.muster.core.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Paths as clients write them. */
final class Names {
  /** The branch that is there for clients alone. */
  static final Path OWN = Path.of("/zookeeper");

  static final Path QUOTA = Path.of("/zookeeper/quota");
  static final Path CONFIG = Path.of("/zookeeper/config");
  private static final Set<String> SPECIAL =
      Set.of("/", OWN.toString(), QUOTA.toString(), CONFIG.toString());

  private Names() {}

  /** The path; absent if no node can have this name. */
  static @Nullable Path parse(String text) {
    if (text.isEmpty()) {
      return Path.ROOT; // as there
    }
    try {
      return Path.of(text);
    } catch (InvalidPathException | LimitExceededException impossible) {
      return null;
    }
  }

  /** The path of a node that can be created or changed; absent if it can not. */
  static @Nullable Path parseStrictly(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if ((c >= '\ud800' && c <= '\uf8ff') || c >= '\ufff0') {
        return null;
      }
    }
    return text.isEmpty() ? null : parse(text);
  }

  /** Whether it is one of those that are always there. */
  static boolean isSpecial(String text) {
    return SPECIAL.contains(text);
  }
}

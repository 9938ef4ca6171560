package dev.muster.config.item;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rule for the names that people give to new items. Items that exist, or that come from another
 * product's client, a backup or another namespace, may have any name that the tree allows.
 */
public final class NewItemNames {
  private static final Pattern STRAY_SPACE = Pattern.compile("(?U)(?:^|/)\\s|\\s(?:/|$)");

  private NewItemNames() {}

  /** Returns why a new item cannot have this name, or null if it can. */
  public static @Nullable String findProblem(String name) {
    return STRAY_SPACE.matcher(name).find()
        ? "The name '%s' has a space at the start or the end of a file or folder, so applications would not find it. Remove the space."
            .formatted(name)
        : null;
  }

  /** Fails with {@link ErrorCode#INVALID_PATH} unless a new item can have this name. */
  public static void checkNew(String name) {
    String problem = findProblem(name);
    if (problem != null) {
      throw new MusterException(ErrorCode.INVALID_PATH, problem);
    }
  }
}

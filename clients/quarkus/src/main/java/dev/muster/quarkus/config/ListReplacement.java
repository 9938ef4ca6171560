package dev.muster.quarkus.config;

import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.Priorities;
import io.smallrye.config.SecretKeys;
import jakarta.annotation.Priority;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Hides the elements that lower sources have of a list that Muster defines. SmallRye would merge
 * the lists by index. It runs between profiles and expressions.
 *
 * <p>Trial configs share the application's interceptors, so this one has no state. It asks Muster's
 * source through the chain, by a lookup of the list's name with a suffix.
 */
@Priority(Priorities.LIBRARY + 210)
record ListReplacement() implements ConfigSourceInterceptor {
  /** The suffix that asks whether the names of the lower elements are hidden. */
  static final String NAMES = "#list-names";

  /** The suffix that asks the same about their values. */
  static final String VALUES = "#list-values";

  private static final Pattern INDEX = Pattern.compile("\\[\\d+]");

  /** Returns the name of the outermost list that has this key, or null if there is none. */
  static @Nullable String listOf(String key) {
    if (key.indexOf('[') < 0) {
      return null;
    }
    Matcher index = INDEX.matcher(key);
    return index.find() ? key.substring(0, index.start()) : null;
  }

  @Override
  public @Nullable ConfigValue getValue(ConfigSourceInterceptorContext context, String name) {
    if (!isReplaced(context, name, VALUES)) {
      return context.proceed(name);
    }
    ConfigValue mappingDefault = context.proceed(INDEX.matcher(name).replaceAll("[*]"));
    return mappingDefault == null ? null : mappingDefault.withName(name);
  }

  @Override
  public Iterator<String> iterateNames(ConfigSourceInterceptorContext context) {
    List<String> names = new ArrayList<>();
    context.iterateNames().forEachRemaining(names::add);
    names.removeIf(name -> isReplaced(context, name, NAMES));
    return names.iterator();
  }

  private static boolean isReplaced(
      ConfigSourceInterceptorContext context, String name, String suffix) {
    String list = listOf(name);
    return list != null
        && SecretKeys.doUnlocked(() -> {
          ConfigValue replacement = context.proceed(list + suffix);
          ConfigValue element = replacement == null ? null : context.proceed(name);
          return replacement != null
              && element != null
              && element.getConfigSourceOrdinal() < replacement.getConfigSourceOrdinal();
        });
  }
}

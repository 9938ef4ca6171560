package dev.muster.config.validation;

import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.effective.merge.EffectiveConfig.Unresolved;
import dev.muster.error.EditDistance;
import dev.muster.format.KeySpelling;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the misspelt references of a configuration. A reference to an undefined key is usually
 * meant for the process's environment, so it is an error only if it is a typo away from a name that
 * is known.
 *
 * @param variables the keys and variables that the environment or a secret supplies
 * @param isSpring whether the reader finds {@code newCheckout} by {@code ${new-checkout}}
 */
record ReferenceTypos(EffectiveConfig config, Set<String> variables, boolean isSpring) {
  List<Finding> find() {
    return config.unresolved().stream().flatMap(each -> check(each).stream()).toList();
  }

  private Optional<Finding> check(Unresolved reference) {
    String written = reference.reference();
    String name = written.substring("${".length(), written.length() - "}".length());
    if (known().anyMatch(key -> supplies(key, name))) {
      return Optional.empty();
    }
    return known()
        .filter(key -> !key.equals(reference.key()) && isVariable(key) == isVariable(name))
        .filter(key -> EditDistance.isTypo(name, key))
        .findFirst()
        .map(key ->
            new Finding(
                reference.item(),
                reference.line(),
                "%s is not defined. Did you mean ${%s}? If it comes from elsewhere, pass --variable %s."
                    .formatted(written, key, name)));
  }

  private Stream<String> known() {
    return Stream.concat(config.properties().keySet().stream(), variables.stream().sorted());
  }

  private boolean supplies(String key, String name) {
    return key.equals(name) || (isSpring && KeySpelling.kebab(key).equals(name));
  }

  /** {@code ${DB_HOST}} is no misspelling of {@code db.host}, but the variable that sets it. */
  private static boolean isVariable(String name) {
    return name.equals(name.toUpperCase(Locale.ROOT));
  }
}

package dev.muster.config.secret;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.error.MusterException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides whether a stored credential may be used with changed settings.
 *
 * <p>A credential often reaches more than its settings select, and an administrator who can change
 * the settings need not know it. So every difference requires the credential again unless the
 * caller allows it, including one in a setting that is added later.
 */
public final class CredentialScope {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** The settings that differ and have not been allowed. A nested one is named {@code a.b}. */
  private final Set<String> changed = new TreeSet<>();

  private CredentialScope() {}

  /** Compares two settings in the JSON form in which they are stored. */
  public static <T extends Record> CredentialScope compare(T stored, T requested) {
    var scope = new CredentialScope();
    scope.addDifferences("", JSON.valueToTree(stored), JSON.valueToTree(requested));
    return scope;
  }

  private void addDifferences(String path, JsonNode stored, JsonNode requested) {
    if (stored.isObject() && requested.isObject()) {
      Set<String> names = new TreeSet<>();
      stored.fieldNames().forEachRemaining(names::add);
      requested.fieldNames().forEachRemaining(names::add);
      for (String name : names) {
        addDifferences(
            path.isEmpty() ? name : path + "." + name, stored.path(name), requested.path(name));
      }
    } else if (!stored.equals(requested)) {
      changed.add(path);
    }
  }

  /** Allows any change of these settings and of those nested in them. */
  public CredentialScope allow(String... settings) {
    for (String setting : settings) {
      changed.removeIf(path -> path.equals(setting) || path.startsWith(setting + "."));
    }
    return this;
  }

  /** Allows the change of a setting if the new value reaches no more than the stored one. */
  public CredentialScope allowIf(String setting, boolean isNarrower) {
    return isNarrower ? allow(setting) : this;
  }

  /** Fails with an error for the credential's field if a change has not been allowed. */
  public void check(String field) {
    if (!changed.isEmpty()) {
      throw requiredAgain(
          field, changed.stream().map(path -> path.substring(path.lastIndexOf('.') + 1)).toList());
    }
  }

  /** Returns the error that asks for a credential, and names the changed settings. */
  public static MusterException requiredAgain(String field, List<String> settings) {
    return MusterException.invalidField(
        field, "must be given again to change '" + String.join("', '", settings) + "'");
  }
}

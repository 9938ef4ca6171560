package dev.muster.config.item;

import dev.muster.config.ConfigLimits;
import dev.muster.config.DisplayText;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Limits;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.pcollections.PSortedMap;

/**
 * An item's metadata, stored as attributes of its node and of each release: {@code owner}, {@code
 * description}, {@code label.NAME} for each label, and {@code secret}.
 *
 * @param owner a contact; empty for none
 * @param description may contain line breaks and tabs; empty for none
 * @param isSecret whether the content is stored encrypted and requires the reveal permission
 */
public record ItemMetadata(
    String owner, String description, SortedMap<String, String> labels, boolean isSecret) {
  public static final String LABEL_NAME_RULE =
      "1 to 63 letters, digits, '.', '_', '-' or '/' (ASCII), starting with a letter or digit";
  public static final String LABEL_VALUE_RULE =
      "up to 128 letters, digits, '.', '_', '-', '/', ':' or '@' (ASCII)";

  public static final ItemMetadata NONE = new ItemMetadata("", "", Collections.emptySortedMap());

  static final String OWNER = "owner";
  static final String DESCRIPTION = "description";

  /** The prefix of the attributes that hold labels. */
  public static final String LABEL = "label.";

  /** The attribute that marks a secret. */
  public static final String SECRET = "secret";

  private static final Pattern LABEL_NAME =
      Pattern.compile(
          "[A-Za-z0-9][A-Za-z0-9._/-]{0," + (ConfigLimits.LABEL_NAME_CHARS_MAX - 1) + "}");
  private static final Pattern LABEL_VALUE =
      Pattern.compile("[A-Za-z0-9._/:@-]{0," + ConfigLimits.LABEL_VALUE_CHARS_MAX + "}");

  public ItemMetadata {
    labels =
        labels.isEmpty()
            ? Collections.emptySortedMap()
            : Collections.unmodifiableSortedMap(new TreeMap<>(labels));
  }

  public ItemMetadata(String owner, String description, SortedMap<String, String> labels) {
    this(owner, description, labels, false);
  }

  /** Returns whether a node with these attributes holds encrypted content. */
  public static boolean isSecret(PSortedMap<String, String> attributes) {
    return attributes.containsKey(SECRET);
  }

  public static PSortedMap<String, String> withSecretFlag(
      PSortedMap<String, String> attributes, boolean encrypted) {
    return encrypted ? attributes.plus(SECRET, "true") : attributes;
  }

  public static PSortedMap<String, String> withoutSecretFlag(
      PSortedMap<String, String> attributes) {
    return attributes.minus(SECRET);
  }

  public ItemMetadata withSecret(boolean secret) {
    return secret == isSecret ? this : new ItemMetadata(owner, description, labels, secret);
  }

  /**
   * Validates the metadata for a write. Reads skip this, because the rules may have changed.
   *
   * @throws dev.muster.error.MusterException naming the field and its rule
   * @throws LimitExceededException naming the limit
   */
  public ItemMetadata validated() {
    checkText(OWNER, owner, ConfigLimits.OWNER_BYTES_MAX);
    checkText(
        DESCRIPTION,
        description.replace('\t', ' ').replace('\r', ' ').replace('\n', ' '),
        ConfigLimits.DESCRIPTION_BYTES_MAX);
    Limits.requireAtMost("item.labels", labels.size(), ConfigLimits.LABELS_MAX, "labels");
    long bytes = 0;
    for (Map.Entry<String, String> label : labels.entrySet()) {
      String name = checkLabelName(label.getKey());
      if (!LABEL_VALUE.matcher(label.getValue()).matches()) {
        throw MusterException.field(
            "labels." + name, "A label value must be " + LABEL_VALUE_RULE + ".");
      }
      bytes += name.length() + label.getValue().length();
    }
    Limits.requireAtMost("item.labels.bytes", bytes, ConfigLimits.LABELS_BYTES_MAX, "bytes");
    return this;
  }

  private static void checkText(String field, String text, int bytesMax) {
    DisplayText.requirePlain(field, text);
    Limits.requireAtMost("item." + field, Bytes.utf8(text).length(), bytesMax, "bytes");
  }

  /**
   * Validates and returns a label name.
   *
   * @throws MusterException if it is invalid
   */
  public static String checkLabelName(String name) {
    if (!LABEL_NAME.matcher(name).matches()) {
      throw MusterException.field("labels", "A label name must be " + LABEL_NAME_RULE + ".");
    }
    return name;
  }

  /** Reads the metadata from the attributes of an item or release. */
  public static ItemMetadata of(PSortedMap<String, String> attributes) {
    if (attributes.size() == 1) {
      return NONE; // Most items have only a content type.
    }
    SortedMap<String, String> labels = new TreeMap<>();
    attributes.forEach((name, value) -> {
      if (name.startsWith(LABEL)) {
        labels.put(name.substring(LABEL.length()), value);
      }
    });
    return new ItemMetadata(
        attributes.getOrDefault(OWNER, ""),
        attributes.getOrDefault(DESCRIPTION, ""),
        labels,
        isSecret(attributes));
  }

  /** Adds this metadata to attributes, which must not contain any metadata yet. */
  public PSortedMap<String, String> addTo(PSortedMap<String, String> attributes) {
    PSortedMap<String, String> all = attributes;
    if (!owner.isEmpty()) {
      all = all.plus(OWNER, owner);
    }
    if (!description.isEmpty()) {
      all = all.plus(DESCRIPTION, description);
    }
    for (Map.Entry<String, String> label : labels.entrySet()) {
      all = all.plus(LABEL + label.getKey(), label.getValue());
    }
    return withSecretFlag(all, isSecret);
  }
}

package dev.muster.cluster;

import dev.muster.cluster.MusterClient.Response;

/**
 * Copies an item's value into its content type. Events carry only the content type, so this reveals
 * their value. It also detects reads that mix two writes.
 */
public final class TaggedValue {
  private static final String TYPE = "text/plain;value=";

  private TaggedValue() {}

  public static String type(String value) {
    return TYPE + value;
  }

  static String value(String type) {
    if (!type.startsWith(TYPE)) {
      throw new AssertionError("not one of our content types: " + type);
    }
    return type.substring(TYPE.length());
  }

  /** Returns the response's value. Fails if the content and the content type disagree. */
  static String value(Response response) {
    String value = value(response.headers().firstValue("Content-Type").orElse(""));
    if (!value.equals(response.text())) {
      throw new AssertionError("content and content type of two different writes: " + response);
    }
    return value;
  }
}

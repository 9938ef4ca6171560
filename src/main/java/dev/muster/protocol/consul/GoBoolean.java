package dev.muster.protocol.consul;

import dev.muster.error.MusterException;
import java.util.Locale;

/** Parses boolean parameters in the spellings that Go accepts. */
public final class GoBoolean {
  private GoBoolean() {}

  public static boolean parse(String parameter, String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "1", "t", "true" -> true;
      case "0", "f", "false" -> false;
      default -> throw MusterException.invalidParameter(parameter, "must be true or false");
    };
  }
}

package dev.muster.config;

import java.util.regex.Pattern;

/** Prepares text from clients for display. */
public final class DisplayText {
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cntrl}\\p{Cs}]+");

  private DisplayText() {}

  /** Sanitizes and truncates untrusted text for display on one line. */
  public static String oneLine(String text, int charsMax) {
    String line = UNPRINTABLE.matcher(text).replaceAll(" ").strip();
    return line.length() <= charsMax ? line : line.substring(0, charsMax - 1) + "…";
  }
}

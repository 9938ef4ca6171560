package dev.muster.migration.compare;

import java.util.regex.Pattern;

/** Recognizes names and values that look like credentials. It errs on the side of masking. */
final class SecretDetector {
  private static final String USER_INFO = "://[^\\s@]{1,512}@";

  private static final Pattern NAME =
      Pattern.compile(
          "(?i)pass|pwd|\\bpw\\b|secret|token|credential|private|auth(?!or\\b)|keys?(?![a-z])|(?-i:Key)"
              + "|salt|\\bpin\\b|signature|webhook|cookie|licen[sc]e|jaas|\\bdsn\\b");

  private static final Pattern VALUE =
      Pattern.compile(
          String.join(
              "|",
              USER_INFO,
              "[:/][^\\s:/@]{1,128}@", // user:password@host and Oracle's user/password@host
              "-----BEGIN",
              "\\{cipher}|ENC\\(",
              "(?i:bearer|basic) \\S",
              "[?&]sig=",
              "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-",
              "(?=[A-Za-z+]{0,19}\\d)[A-Za-z\\d+]{20}", // Random text.
              "[A-Za-z\\d+/_-]{40}"));

  private SecretDetector() {}

  static boolean isSensitiveName(String name) {
    return NAME.matcher(name).find();
  }

  /** Also returns true for a document or URL that mentions a sensitive name. */
  static boolean isSensitiveValue(String value) {
    return !value.equals("passing") && (isSensitiveName(value) || VALUE.matcher(value).find());
  }

  static String withoutUserInfo(String text) {
    return text.replaceAll(USER_INFO, "://***@");
  }
}

package dev.muster.certificate;

import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;

/** The text format of keys and certificates, as in RFC 7468. */
public final class Pem {
  private static final int LINE_LENGTH = 64;

  private Pem() {}

  public static String encode(String label, byte[] der) {
    String lines = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(label, lines, label);
  }

  /** Returns the content of the first block with this label. */
  public static Optional<byte[]> decode(String label, String text) {
    return Pattern.compile("-----BEGIN " + label + "-----([^-]+)-----END")
        .matcher(text)
        .results()
        .findFirst()
        .map(block -> Base64.getMimeDecoder().decode(block.group(1)));
  }
}

package dev.muster.client;

import dev.muster.client.internal.transport.TlsFiles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Chooses the text from which the key of the disk cache is derived. */
final class CacheCredential {
  private static final int KEY_BYTES_MIN = 16;

  private CacheCredential() {}

  /**
   * Returns the key file, the token or the certificate's private key, whichever is set first. Each
   * is read again for every use. Returns null if the client has none of them.
   *
   * @throws IllegalArgumentException if the key file is unreadable or too short
   */
  static @Nullable Supplier<String> of(
      @Nullable Path keyFile, @Nullable Supplier<String> token, TlsFiles tls) {
    if (keyFile != null) {
      read(keyFile);
      return () -> read(keyFile);
    }
    Path privateKey = tls.key();
    return token != null || privateKey == null ? token : () -> read(privateKey);
  }

  private static String read(Path file) {
    String text = new String(TlsFiles.read(file), StandardCharsets.ISO_8859_1).strip();
    if (text.length() < KEY_BYTES_MIN) {
      throw new IllegalArgumentException(
          "the key file " + file + " must have at least " + KEY_BYTES_MIN + " bytes");
    }
    return text;
  }
}

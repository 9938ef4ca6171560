package dev.muster.discovery.health.probe;

/**
 * Searches a byte stream for a text without buffering, using the Knuth-Morris-Pratt algorithm. Not
 * thread-safe.
 */
final class TextSearch {
  private final byte[] text;

  /** For each position, the length of the longest proper prefix of the text that ends there. */
  private final int[] borders;

  private int matched;
  private long bytesSearched;

  /** Creates a search. The text must not be empty. */
  TextSearch(byte[] text) {
    this.text = text;
    this.borders = new int[text.length];
    for (int i = 1, length = 0; i < text.length; i++) {
      while (length > 0 && text[i] != text[length]) {
        length = borders[length - 1];
      }
      if (text[i] == text[length]) {
        length++;
      }
      borders[i] = length;
    }
  }

  /**
   * Consumes a chunk, and returns whether a match ends in it within the stream's first {@code
   * bytesMax}.
   */
  boolean feed(byte[] chunk, long bytesMax) {
    for (byte next : chunk) {
      if (bytesSearched >= bytesMax) {
        return false;
      }
      bytesSearched++;
      while (matched > 0 && next != text[matched]) {
        matched = borders[matched - 1];
      }
      if (next == text[matched]) {
        matched++;
      }
      if (matched == text.length) {
        return true;
      }
    }
    return false;
  }

  long bytesSearched() {
    return bytesSearched;
  }
}

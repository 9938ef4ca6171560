package dev.muster.cli.output;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Locale;

/** Draws a progress bar for the bytes read, and ends its line on close. */
final class ProgressStream extends FilterInputStream {
  private static final int WIDTH = 30;

  private final String label;
  private final long totalBytes;
  private final PrintStream terminal;
  private long readBytes;
  private String drawn = "";

  ProgressStream(InputStream source, String label, long totalBytes, PrintStream terminal) {
    super(source);
    this.label = label;
    this.totalBytes = totalBytes;
    this.terminal = terminal;
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    int count = super.read(buffer, offset, length);
    readBytes += Math.max(0, count);
    String line =
        String.format(Locale.ROOT, "\r%s %s%.1f MiB", label, bar(), readBytes / 1_048_576.0);
    if (!line.equals(drawn)) {
      drawn = line;
      terminal.print(line);
    }
    return count;
  }

  private String bar() {
    if (totalBytes <= 0) {
      return "";
    }
    int filled = (int) Math.min(WIDTH, readBytes * WIDTH / totalBytes);
    return "[" + "#".repeat(filled) + " ".repeat(WIDTH - filled) + "] ";
  }

  @Override
  public void close() throws IOException {
    if (!drawn.isEmpty()) {
      drawn = "";
      terminal.println();
    }
    super.close();
  }
}

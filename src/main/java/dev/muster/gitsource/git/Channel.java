package dev.muster.gitsource.git;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * A connection to a server's {@code git-upload-pack}. JGit's own transports are not used, because
 * they resolve host names themselves, read the machine's configuration and have no size limit.
 */
interface Channel extends Closeable {
  /** Connects. The channel must be closed even if this fails. */
  void open() throws IOException;

  InputStream input() throws IOException;

  OutputStream output() throws IOException;

  /** Returns what the server reported outside the Git protocol, or an empty string. */
  default String errorOutput() {
    return "";
  }
}

package dev.muster.store.raft.tls;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.Arrays;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * A plain socket with TLS layered over it.
 *
 * <p>JGroups connects while holding a lock that every other connection needs. A frozen member's
 * kernel still accepts connections but never completes the handshake. The handshake is therefore
 * deferred to the threads that read and write this connection.
 */
final class MemberSocket extends Socket {
  private final ReloadingCredentials credentials;
  private final HandshakeFailureLog failureLog;

  /** Null until connected. */
  private @Nullable SSLSocket tls;

  MemberSocket(ReloadingCredentials credentials, HandshakeFailureLog failureLog) {
    this.credentials = credentials;
    this.failureLog = failureLog;
  }

  @Override
  public void connect(SocketAddress to, int timeoutMillis) throws IOException {
    super.connect(to, timeoutMillis);
    tls = credentials.current().wrap(this, true);
  }

  /** Authenticates an accepted connection. Blocks until the handshake ends. */
  void authenticate() throws IOException {
    SSLSocket server = credentials.current().wrap(this, false);
    try {
      server.startHandshake();
    } catch (SSLException e) {
      throw toSocketException(e);
    }
    tls = server;
  }

  /** Logs the failure and converts it to an exception that JGroups treats as a normal close. */
  private SocketException toSocketException(SSLException cause) {
    failureLog.report(this, cause);
    SocketException closed = new SocketException(cause.getMessage());
    closed.initCause(cause);
    return closed;
  }

  @Override
  public InputStream getInputStream() throws IOException {
    return tls == null ? super.getInputStream() : new Input(tls.getInputStream());
  }

  @Override
  public OutputStream getOutputStream() throws IOException {
    return tls == null
        ? super.getOutputStream()
        : new Output(tls.getOutputStream(), tls.getUseClientMode());
  }

  private final class Input extends FilterInputStream {
    Input(InputStream in) {
      super(in);
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      try {
        return in.read(bytes, offset, length);
      } catch (SSLException e) {
        throw toSocketException(e);
      }
    }
  }

  /** Not thread-safe. */
  private final class Output extends FilterOutputStream {
    /** JGroups sends the client's address under its lock, so the first write is deferred. */
    private boolean deferNextWrite;

    private byte[] deferred = {};

    Output(OutputStream out, boolean client) {
      super(out);
      this.deferNextWrite = client;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (deferNextWrite) {
        deferNextWrite = false;
        deferred = Arrays.copyOfRange(bytes, offset, offset + length);
        return;
      }
      try {
        if (deferred.length > 0) {
          out.write(deferred);
          deferred = new byte[0];
        }
        out.write(bytes, offset, length);
      } catch (SSLException e) {
        throw toSocketException(e);
      }
    }

    @Override
    public void flush() {
      // TLS writes are unbuffered, and the deferred write must not be flushed.
    }
  }
}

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
  private final RenewedCredentials credentials;
  private final Refusals refusals;

  /** Null until connected. */
  private @Nullable SSLSocket tls;

  MemberSocket(RenewedCredentials credentials, Refusals refusals) {
    this.credentials = credentials;
    this.refusals = refusals;
  }

  @Override
  public void connect(SocketAddress to, int timeoutMillis) throws IOException {
    super.connect(to, timeoutMillis);
    tls = credentials.current().over(this, true);
  }

  /** Authenticates an accepted connection. Blocks until the handshake ends. */
  void greet() throws IOException {
    SSLSocket server = credentials.current().over(this, false);
    try {
      server.startHandshake();
    } catch (SSLException stranger) {
      throw refused(stranger);
    }
    tls = server;
  }

  /** Logs the failure and converts it to an exception that JGroups treats as a normal close. */
  private SocketException refused(SSLException why) {
    refusals.add(this, why);
    SocketException end = new SocketException(why.getMessage());
    end.initCause(why);
    return end;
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
    public int read(byte[] bytes, int from, int length) throws IOException {
      try {
        return in.read(bytes, from, length);
      } catch (SSLException broken) {
        throw refused(broken);
      }
    }
  }

  /** Not thread-safe. */
  private final class Output extends FilterOutputStream {
    /** JGroups sends the client's address under its lock, so the first write is deferred. */
    private boolean first;

    private byte[] kept = {};

    Output(OutputStream out, boolean client) {
      super(out);
      this.first = client;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      if (first) {
        first = false;
        kept = Arrays.copyOfRange(bytes, from, from + length);
        return;
      }
      try {
        if (kept.length > 0) {
          out.write(kept);
          kept = new byte[0];
        }
        out.write(bytes, from, length);
      } catch (SSLException broken) {
        throw refused(broken);
      }
    }

    @Override
    public void flush() {
      // TLS writes are unbuffered, and the deferred write must not be flushed.
    }
  }
}

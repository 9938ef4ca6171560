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
 * A connection between members: a plain one with TLS over it.
 *
 * <p>JGroups connects in the thread that has something to send, holding a lock that all need who
 * open or accept a connection. A frozen member takes connections still, its system does, but never
 * shakes hands: so here nothing waits for that but the threads which read and write this
 * connection.
 */
final class MemberSocket extends Socket {
  private final RenewedCredentials credentials;
  private final Refusals refusals;

  /** Null until there is a connection. */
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

  /** Finds out whether who has connected is a member. Blocks until it has said so, or is gone. */
  void greet() throws IOException {
    SSLSocket server = credentials.current().over(this, false);
    try {
      server.startHandshake();
    } catch (SSLException stranger) {
      throw refused(stranger);
    }
    tls = server;
  }

  /** JGroups takes this for the end of a connection, and is silent. */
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

  /** One thread at a time. */
  private final class Output extends FilterOutputStream {
    /**
     * Who connects says its address first, while it holds the lock: that goes with what follows.
     */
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
      // What is written is sent.
    }
  }
}

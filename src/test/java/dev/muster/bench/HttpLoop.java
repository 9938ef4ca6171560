package dev.muster.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Timers and HTTP/1.1 connections on one thread. Unlike {@link Connection}, it exposes response
 * headers and connects cheaply enough to simulate a reconnecting fleet on the nodes' own cores.
 * Only {@link #execute} is thread-safe.
 */
final class HttpLoop implements Executor {
  private final Selector selector;
  private final ByteBuffer input = ByteBuffer.allocateDirect(64 << 10);
  private final Queue<Runnable> submitted = new ConcurrentLinkedQueue<>();
  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>(Comparator.comparingLong(timer -> timer.dueMillis));

  HttpLoop() throws IOException {
    selector = Selector.open();
  }

  static long nowMillis() {
    return System.nanoTime() / 1_000_000;
  }

  static final class Timer {
    private final long dueMillis;
    private @Nullable Runnable task;

    private Timer(long dueMillis, Runnable task) {
      this.dueMillis = dueMillis;
      this.task = task;
    }

    void cancel() {
      task = null;
    }
  }

  /** A response, or one of the failures below. Its text is the head and the start of the body. */
  record Response(int status, String text) {
    static final Response UNREACHABLE = new Response(-1, "");
    static final Response BROKEN = new Response(-2, "");
    static final Response TIMED_OUT = new Response(-3, "");
    private static final int TEXT_BYTES_MAX = 64 << 10;

    static String describe(int status) {
      return status > 0
          ? "" + status
          : List.of("unreachable", "broken", "timed out").get(-status - 1);
    }

    /** Returns a header's value, or an empty string. */
    String header(String name) {
      int at = text.indexOf('\n') + 1;
      for (; at > 0 && text.charAt(at) != '\r'; at = text.indexOf('\n', at) + 1) {
        if (text.regionMatches(true, at, name, 0, name.length())
            && text.charAt(at + name.length()) == ':') {
          return text.substring(at + name.length() + 1, text.indexOf('\r', at)).trim();
        }
      }
      return "";
    }

    /** Returns a numeric header's value, or 0. */
    long number(String name) {
      String value = header(name);
      return value.isEmpty() ? 0 : Long.parseLong(value);
    }
  }

  Timer after(long delayMillis, Runnable task) {
    Timer timer = new Timer(nowMillis() + delayMillis, task);
    timers.add(timer);
    return timer;
  }

  @Override
  public void execute(Runnable task) {
    submitted.add(task);
    selector.wakeup();
  }

  /** Runs until the process exits. Reads before timers, so that its own delays cause no timeout. */
  void run() throws IOException {
    while (true) {
      long waitMillis = timers.isEmpty() ? 1_000 : timers.element().dueMillis - nowMillis();
      selector.select(Math.max(1, waitMillis));
      long selectedMillis = nowMillis();
      selector.selectedKeys().forEach(key -> ((Socket) key.attachment()).onReady());
      selector.selectedKeys().clear();
      while (!timers.isEmpty() && timers.element().dueMillis <= selectedMillis) {
        Runnable task = timers.remove().task;
        if (task != null) {
          task.run();
        }
      }
      for (Runnable task = submitted.poll(); task != null; task = submitted.poll()) {
        task.run();
      }
    }
  }

  /** Resets every connection, as a restarting load balancer would. */
  void resetConnections() throws IOException {
    List<Socket> open = selector.keys().stream().map(key -> (Socket) key.attachment()).toList();
    open.forEach(Socket::close);
    selector.selectNow(); // Releases the descriptors before new ones are opened.
    selector.selectedKeys().clear();
    open.forEach(socket -> socket.fail(Response.BROKEN));
  }

  /** A connection with at most one request in flight. It connects when it sends the first. */
  final class Socket {
    private final InetSocketAddress source;
    private final InetSocketAddress target;
    private @Nullable SocketChannel channel;
    private @Nullable SelectionKey key;
    private @Nullable Timer connectTimeout;
    private @Nullable Timer timeout;
    private @Nullable Consumer<Response> waiting;
    private @Nullable String unsent;
    private String received = "";
    private long receivedBytes;

    Socket(InetSocketAddress source, InetSocketAddress target) {
      this.source = source;
      this.target = target;
    }

    boolean isOpen() {
      return channel != null && channel.isOpen();
    }

    /** Returns whether a request has been written and has no response yet. */
    boolean isWaiting() {
      return waiting != null && unsent == null;
    }

    void send(String request, long timeoutMillis, Consumer<Response> onResponse) {
      waiting = onResponse;
      unsent = request;
      expireAfter(timeoutMillis);
      try {
        if (channel == null) {
          connect();
        }
        writeIfConnected();
      } catch (IOException e) {
        after(0, this::onError);
      }
    }

    /** Closes the connection after this time, unless it sends a request or gets a response. */
    void expireAfter(long millis) {
      cancel(timeout);
      timeout = after(millis, () -> fail(Response.TIMED_OUT));
    }

    private void connect() throws IOException {
      try {
        channel = SocketChannel.open();
        channel.configureBlocking(false);
        channel.setOption(StandardSocketOptions.SO_LINGER, 0); // Leaves no port in TIME_WAIT.
        channel.bind(source);
      } catch (IOException e) {
        throw new UncheckedIOException("The generator has run out of sockets", e);
      }
      channel.connect(target);
      key = channel.register(selector, SelectionKey.OP_CONNECT, this);
      connectTimeout =
          after(SimulatedClient.CONNECT_TIMEOUT_MILLIS, () -> fail(Response.UNREACHABLE));
    }

    private void writeIfConnected() throws IOException {
      if (channel.finishConnect()) {
        cancel(connectTimeout);
        key.interestOps(SelectionKey.OP_READ);
        // A request is far smaller than the socket's buffer, so one write sends all of it.
        channel.write(ByteBuffer.wrap(unsent.getBytes(StandardCharsets.ISO_8859_1)));
        unsent = null;
      }
    }

    private void onReady() {
      try {
        if (unsent != null) {
          writeIfConnected();
        } else if (channel.read(input.clear()) < 0) {
          onError();
        } else {
          receive();
        }
      } catch (IOException e) {
        onError();
      }
    }

    private void receive() {
      receivedBytes += input.flip().remaining();
      var kept = new byte[Math.min(input.remaining(), Response.TEXT_BYTES_MAX - received.length())];
      input.get(kept);
      received += new String(kept, StandardCharsets.ISO_8859_1);
      int endOfHead = received.indexOf("\r\n\r\n");
      if (endOfHead < 0) {
        return;
      }
      var response = new Response(Integer.parseInt(received, 9, 12, 10), received);
      long bodyBytes = response.status == 304 ? 0 : response.number("Content-Length");
      if (receivedBytes >= endOfHead + 4 + bodyBytes) {
        received = "";
        receivedBytes = 0;
        if (response.header("Connection").equalsIgnoreCase("close")) {
          close();
        }
        complete(response);
      }
    }

    private void onError() {
      fail(key == null || unsent != null ? Response.UNREACHABLE : Response.BROKEN);
    }

    private void fail(Response failure) {
      close();
      complete(failure);
    }

    private void complete(Response response) {
      cancel(connectTimeout);
      cancel(timeout);
      Consumer<Response> callback = waiting;
      waiting = null;
      unsent = null;
      if (callback != null) {
        callback.accept(response);
      }
    }

    private void close() {
      try {
        channel.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private static void cancel(@Nullable Timer timer) {
      if (timer != null) {
        timer.cancel();
      }
    }
  }
}

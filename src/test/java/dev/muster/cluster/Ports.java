package dev.muster.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Allocates loopback ports for processes that restart on the same port. They lie below the kernel's
 * ephemeral range, so no outgoing connection takes one while its process is down. Concurrent test
 * JVMs get different ports.
 */
public final class Ports {
  private static final int FIRST = 15_000;
  private static final int LAST = 32_000;

  private static final int NACOS_OFFSET = 1_000;
  private static final int TRIES_MAX = 1_000;
  private static final Random RANDOM = new Random();
  private static final Set<Integer> ALLOCATED = new HashSet<>();

  private static FileChannel reservations;

  private Ports() {}

  public static synchronized int free() {
    for (int i = 0; i < TRIES_MAX; i++) {
      int port = FIRST + RANDOM.nextInt(LAST - FIRST);
      // Odd thousands are left for the Nacos ports that servers derive from their HTTP ports.
      if (port / NACOS_OFFSET % 2 == 0
          && ALLOCATED.add(port)
          && reserve(port)
          && isFree(port)
          && isFree(port + NACOS_OFFSET)) {
        return port;
      }
    }
    throw new IllegalStateException("no free port from " + FIRST + " to " + LAST);
  }

  /** Returns a number that yields a free port when it is added to any of these. */
  public static synchronized int freeOffset(int... ports) {
    for (int i = 0; i < TRIES_MAX; i++) {
      int offset = free() - ports[0];
      if (IntStream.of(ports)
          .skip(1)
          .map(port -> port + offset)
          .allMatch(port -> port < LAST && ALLOCATED.add(port) && reserve(port) && isFree(port))) {
        return offset;
      }
    }
    throw new IllegalStateException("no free ports at any offset");
  }

  /** Locks the port's byte in a file that all test JVMs share, until this JVM exits. */
  private static boolean reserve(int port) {
    try {
      if (reservations == null) {
        Path file =
            Path.of(
                System.getProperty("java.io.tmpdir"),
                "muster-test-ports-" + System.getProperty("user.name"));
        reservations = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      }
      return reservations.tryLock(port, 1, false) != null;
    } catch (OverlappingFileLockException heldByAnotherClassLoader) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}

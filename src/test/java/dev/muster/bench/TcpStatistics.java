package dev.muster.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Reads Linux's counts of TCP connections, which include those that a server never reads. */
final class TcpStatistics {
  private TcpStatistics() {}

  /** Returns how many connections all listeners of this machine have got. */
  static long accepted() {
    List<List<String>> table = rows("snmp").filter(row -> row.get(0).equals("Tcp:")).toList();
    return Long.parseLong(table.get(1).get(table.get(0).indexOf("PassiveOpens")));
  }

  static long established(int localPort) {
    String port = ":%04X".formatted(localPort);
    return Stream.of("tcp", "tcp6")
        .flatMap(TcpStatistics::rows)
        .filter(row -> row.get(1).endsWith(port) && row.get(3).equals("01"))
        .count();
  }

  private static Stream<List<String>> rows(String name) {
    Path file = Path.of("/proc/net", name);
    try {
      List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
      return lines.stream().map(line -> List.of(line.strip().split(" ", -1)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

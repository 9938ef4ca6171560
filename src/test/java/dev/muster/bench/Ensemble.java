package dev.muster.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.cluster.Await;
import dev.muster.cluster.Ports;
import dev.muster.protocol.zookeeper.RealZooKeeper;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A local ensemble of real ZooKeeper servers with the manual's settings, so every write is fsynced.
 */
final class Ensemble implements AutoCloseable {
  private final List<Process> servers = new ArrayList<>();
  private final List<String> addresses = new ArrayList<>();

  /** Starts the servers without waiting for them to elect a leader. */
  Ensemble(int size, Path folder, String... jvmOptions) throws IOException {
    List<String> members = new ArrayList<>();
    for (int i = 1; i <= size; i++) {
      members.add("server." + i + "=127.0.0.1:" + Ports.free() + ":" + Ports.free());
    }
    for (int i = 1; i <= size; i++) {
      Path data = Files.createDirectories(folder.resolve("zookeeper-" + i));
      Files.writeString(data.resolve("myid"), Integer.toString(i));
      int port = Ports.free();
      List<String> lines = new ArrayList<>(size > 1 ? members : List.of());
      lines.addAll(
          List.of(
              "dataDir=" + data,
              "clientPortAddress=127.0.0.1",
              "clientPort=" + port,
              "tickTime=2000",
              "initLimit=10",
              "syncLimit=5",
              "maxClientCnxns=0",
              "admin.enableServer=false"));
      servers.add(RealZooKeeper.launch(data, lines, jvmOptions));
      addresses.add("127.0.0.1:" + port);
    }
  }

  /** Waits until every server reports that it leads or follows. */
  void awaitServing() {
    for (String address : addresses) {
      int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
      Await.until(
          Duration.ofSeconds(60),
          () -> address + " serves clients",
          () -> {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
              socket.setSoTimeout(1_000);
              socket.getOutputStream().write("srvr".getBytes(UTF_8));
              return new String(socket.getInputStream().readAllBytes(), UTF_8).contains("Mode:");
            }
          });
    }
  }

  List<ProcessHandle> processes() {
    return servers.stream().map(Process::toHandle).toList();
  }

  /** Returns each server's {@code host:port}. */
  List<String> addresses() {
    return addresses;
  }

  @Override
  public void close() {
    servers.forEach(Process::destroyForcibly);
    servers.forEach(server -> server.onExit().join());
  }
}

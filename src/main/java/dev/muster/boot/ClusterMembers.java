package dev.muster.boot;

import dev.muster.store.raft.DataDirectory;
import dev.muster.store.raft.RaftConfig;
import dev.muster.store.raft.tls.MemberTlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Validates the cluster settings, such as {@code muster.cluster.members}. */
final class ClusterMembers {
  private static final Pattern MEMBER =
      Pattern.compile(
          "(?<name>[A-Za-z0-9._-]{1,64})@(?<host>\\[[0-9A-Fa-f:.]+]|[^:@\\s\\[\\]]+):(?<port>[0-9]{1,5})");

  private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
  private static final Duration TIMEOUT_MAX = Duration.ofMinutes(5);

  private ClusterMembers() {}

  private record Member(String name, String host, int port) {}

  /**
   * Builds this node's Raft configuration.
   *
   * @throws IllegalArgumentException if a setting is invalid; the message says how to fix it
   */
  static RaftConfig raftConfig(MusterConfig config, MemberAddress address) {
    Duration timeout = config.request().timeout();
    if (timeout.compareTo(TIMEOUT_MIN) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
      throw new IllegalArgumentException(
          "muster.request.timeout must be 100 ms to 5 min, such as 5s or 500ms, but is "
              + timeout.toString().replaceFirst("^PT", "").toLowerCase(Locale.ROOT));
    }
    String self = config.node().name();
    String text = config.cluster().members().orElse("").trim();
    Path directory = DataDirectory.raft(config.data().dir());
    if (text.isEmpty()) {
      if (config.cluster().join()) {
        throw new IllegalArgumentException(
            "muster.cluster.join requires muster.cluster.members with this node's name@host:port");
      }
      return new RaftConfig(
          config.cluster().name(),
          self,
          List.of(self),
          "127.0.0.1",
          0,
          List.of(),
          directory,
          config.data().snapshotLogBytes());
    }
    List<Member> members =
        Stream.of(text.split(",", -1)).map(part -> parseMember(part.trim())).toList();
    List<String> names = members.stream().map(Member::name).toList();
    List<String> endpoints =
        members.stream().map(member -> member.host + ":" + member.port).toList();
    if (Set.copyOf(endpoints).size() < endpoints.size()) {
      throw new IllegalArgumentException(
          "muster.cluster.members lists the same host and port twice: '" + text + "'");
    }
    if (!names.contains(self)) {
      throw new IllegalArgumentException(
          ("muster.cluster.members must include this node, '%s' (muster.node.name), but "
                  + "lists only %s")
              .formatted(self, names));
    }
    Member localMember = members.get(names.indexOf(self));
    MemberTlsFiles tls = tls(config.cluster().tls());
    List<String> peers =
        members.stream().filter(member -> !member.name.equals(self)).map(Member::host).toList();
    // A single node without TLS stays on loopback, where it needs none.
    boolean staysLocal = peers.isEmpty() && tls == null;
    String bindAddress =
        config
            .cluster()
            .bindAddress()
            .orElseGet(
                () -> staysLocal ? localMember.host : address.toBind(localMember.host, peers));
    // A single node listens if it safely can, so that a cluster it belongs to can reach it.
    boolean listens =
        members.size() > 1
            || config.cluster().join()
            || Exposure.allowsClusterPort(bindAddress, tls, config);
    return new RaftConfig(
        config.cluster().name(),
        self,
        names,
        bindAddress,
        localMember.port,
        listens ? endpoints : List.of(),
        directory,
        config.data().snapshotLogBytes(),
        tls,
        config.cluster().join());
  }

  /** Returns the hosts in a member list. Skips invalid entries, which {@link #raftConfig} names. */
  static List<String> hosts(String members) {
    return Stream.of(members.split(",", -1))
        .map(String::trim)
        .filter(MEMBER.asMatchPredicate())
        .map(entry -> entry.substring(entry.indexOf('@') + 1, entry.lastIndexOf(':')))
        .toList();
  }

  private static @Nullable MemberTlsFiles tls(MusterConfig.Tls tls) {
    Map<String, Optional<Path>> files =
        Map.of("certificate", tls.certificate(), "key", tls.key(), "ca", tls.ca());
    List<String> missing =
        files.entrySet().stream()
            .filter(file -> file.getValue().isEmpty())
            .map(file -> "muster.cluster.tls." + file.getKey())
            .sorted()
            .toList();
    if (missing.size() == files.size() && tls.name().isEmpty()) {
      return null;
    }
    if (!missing.isEmpty()) {
      throw new IllegalArgumentException(
          "TLS between members requires a certificate, its key and a CA. Missing: "
              + String.join(", ", missing));
    }
    return new MemberTlsFiles(
        tls.certificate().orElseThrow(),
        tls.key().orElseThrow(),
        tls.ca().orElseThrow(),
        tls.name().orElse(null));
  }

  private static Member parseMember(String text) {
    Matcher matcher = MEMBER.matcher(text);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "muster.cluster.members must be a comma-separated list of name@host:port, but"
              + " contains '"
              + text
              + "'");
    }
    int port = Integer.parseInt(matcher.group("port"));
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException(
          "muster.cluster.members must use ports from 1 to 65535, but contains '" + text + "'");
    }
    // JGroups expects an IPv6 address without brackets.
    String host = matcher.group("host").replaceAll("^\\[|]$", "");
    return new Member(matcher.group("name"), host, port);
  }
}

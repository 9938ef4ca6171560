package dev.muster.store.replicated.peer;

import dev.muster.store.replicated.DiskUsage;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A node's report of its own status.
 *
 * @param ready whether the node knows a leader and has caught up
 * @param commitPosition the last log position that the node knows to be committed
 * @param disk null if the node has no data disk
 * @param digest null unless it was requested
 * @param missingMasterKeys ids of keys that the node cannot use, although secrets need them or it
 *     lists them; checked only on request
 * @param productionGaps what the node lacks for production; null unless requested
 * @param findings the details of the problems that only the node can see, by kind; sent with the
 *     gaps
 * @param masterKeys the use of each master key; sent with the gaps, and null without them or if the
 *     node's version does not report it
 */
public record NodeReport(
    String version,
    long startedMillis,
    boolean ready,
    long commitPosition,
    long appliedPosition,
    long logBytes,
    long snapshotBytes,
    @Nullable DiskUsage disk,
    @Nullable Digest digest,
    List<String> missingMasterKeys,
    @Nullable List<String> productionGaps,
    Map<String, String> findings,
    @Nullable List<MasterKeyUse> masterKeys) {

  /**
   * The hexadecimal SHA-256 of a state, which is equal on all nodes at the same log position.
   *
   * @param applied the state's log position
   */
  public record Digest(long applied, String sha256) {}

  /** Returns whether the node has one of its reported keys, and its key command works for it. */
  public boolean canUse(MasterKeyUse key) {
    return !key.isMissing()
        && !(key.fingerprint().startsWith(MasterKeyUse.COMMAND_PREFIX)
            && missingMasterKeys.contains(key.id()));
  }

  /** Like {@link #missingMasterKeys}, but up to date for all keys that need no key command. */
  public List<String> unusableMasterKeys() {
    return masterKeys == null
        ? missingMasterKeys
        : masterKeys.stream().filter(key -> !canUse(key)).map(MasterKeyUse::id).toList();
  }

  NodeReport with(@Nullable Digest newDigest, List<String> missingKeys) {
    return new NodeReport(
        version,
        startedMillis,
        ready,
        commitPosition,
        appliedPosition,
        logBytes,
        snapshotBytes,
        disk,
        newDigest,
        missingKeys,
        productionGaps,
        findings,
        masterKeys);
  }

  void write(DataOutputStream out) throws IOException {
    out.writeUTF(version);
    out.writeLong(startedMillis);
    out.writeBoolean(ready);
    out.writeLong(commitPosition);
    out.writeLong(appliedPosition);
    out.writeLong(logBytes);
    out.writeLong(snapshotBytes);
    out.writeBoolean(disk != null);
    if (disk != null) {
      out.writeLong(disk.bytes());
      out.writeLong(disk.freeBytes());
    }
    out.writeBoolean(digest != null);
    if (digest != null) {
      out.writeLong(digest.applied);
      out.writeUTF(digest.sha256);
    }
    out.writeUTF(String.join(",", missingMasterKeys));
    if (productionGaps != null) {
      out.writeUTF(String.join(",", productionGaps));
      out.writeShort(findings.size());
      for (var finding : findings.entrySet()) {
        out.writeUTF(finding.getKey());
        out.writeUTF(finding.getValue());
      }
      if (masterKeys != null) {
        out.writeInt(masterKeys.size());
        for (MasterKeyUse key : masterKeys) {
          key.write(out);
        }
      }
    }
  }

  static NodeReport read(DataInputStream in) throws IOException {
    return new NodeReport(
        in.readUTF(),
        in.readLong(),
        in.readBoolean(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readBoolean() ? new DiskUsage(in.readLong(), in.readLong()) : null,
        in.readBoolean() ? new Digest(in.readLong(), in.readUTF()) : null,
        readNames(in),
        // The gaps and the findings follow only if they were requested.
        in.available() > 0 ? readNames(in) : null,
        readFindings(in),
        in.available() > 0 ? readMasterKeys(in) : null);
  }

  private static List<MasterKeyUse> readMasterKeys(DataInputStream in) throws IOException {
    List<MasterKeyUse> keys = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      keys.add(MasterKeyUse.read(in));
    }
    return keys;
  }

  private static List<String> readNames(DataInputStream in) throws IOException {
    String names = in.readUTF();
    return names.isEmpty() ? List.of() : List.of(names.split(","));
  }

  private static Map<String, String> readFindings(DataInputStream in) throws IOException {
    Map<String, String> findings = new HashMap<>();
    for (int left = in.available() > 0 ? in.readShort() : 0; left > 0; left--) {
      findings.put(in.readUTF(), in.readUTF());
    }
    return findings;
  }
}

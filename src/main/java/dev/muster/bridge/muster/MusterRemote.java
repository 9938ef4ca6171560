package dev.muster.bridge.muster;

import dev.muster.bridge.engine.RegionExport;
import dev.muster.bridge.engine.RegionExport.Exported;
import dev.muster.bridge.engine.RemoteRegion;
import dev.muster.concurrent.Threads;
import dev.muster.discovery.instance.StoredJson;
import dev.muster.outbound.RemoteResponse;
import dev.muster.outbound.RemoteServer;
import dev.muster.store.core.Bytes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the instances of a namespace in another Muster cluster. It lists them once, and
 * then follows their event stream.
 *
 * <p>A stream stays quiet if nothing changes, but also if the link is cut or the node has lost its
 * quorum. So the client regularly asks for the namespace's version with a linearizable read, and
 * lists again if the stream does not reach that version.
 */
public final class MusterRemote implements RemoteRegion {
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(2);
  private static final Duration CATCH_UP_MAX = Duration.ofSeconds(3);

  /** The server writes to an idle stream at least twice in this time. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(70);

  private static final StoredJson<RegionExport> EXPORT = new StoredJson<>(RegionExport.class);
  private static final StoredJson<Exported> EXPORTED = new StoredJson<>(Exported.class);
  private static final Logger LOG = Logger.getLogger(MusterRemote.class);

  private final RemoteServer server;
  private final String namespacePath;
  private final String instancesPath;

  private volatile @Nullable Runnable onChange;
  private volatile boolean isClosed;
  private volatile @Nullable Thread reader;

  private @Nullable RegionMirror mirror;
  private Set<String> bridgeIds = Set.of();

  /** The latest version of the namespace's services that a response has named. */
  private long knownVersion;

  private long probedNanos;

  public MusterRemote(RemoteServer server, String namespace) {
    this.server = server;
    this.namespacePath = RemoteServer.encode("/api/v1/namespaces/%s", namespace);
    this.instancesPath = namespacePath + "/region/instances";
  }

  @Override
  public synchronized Listing list() {
    RegionMirror current = mirror;
    mirror = null; // After a failure, the next call starts over.
    if (current == null || !isUpToDate(current)) {
      current = load();
    }
    mirror = current;
    return current.listing();
  }

  private boolean isUpToDate(RegionMirror current) {
    if (current.isFollowing() && System.nanoTime() - probedNanos >= PROBE_INTERVAL.toNanos()) {
      probedNanos = System.nanoTime();
      knownVersion = revision(get(namespacePath + "/services?limit=1&"), "ETag");
    }
    return current.awaitRevision(knownVersion, CATCH_UP_MAX);
  }

  private RegionMirror load() {
    stopReader();
    probedNanos = System.nanoTime();
    RemoteResponse response = get(instancesPath + "?");
    Set<String> ids = new HashSet<>();
    response.forEach(List.of("bridges"), bridge -> ids.add(bridge.path("id").asText()));
    bridgeIds = ids;
    knownVersion = revision(response, "Muster-Revision");
    var loaded = new RegionMirror(knownVersion);
    response.forEach(List.of("instances"), instance -> loaded.load(instance.toString()));
    startReader(loaded, knownVersion);
    return loaded;
  }

  /** Sends a linearizable read. The path ends where the next parameter may start. */
  private RemoteResponse get(String path) {
    return server.send("GET", path + "consistency=linearizable", "");
  }

  private static long revision(RemoteResponse response, String header) {
    response.requireSuccess();
    String digits = response.header(header).replaceAll("^W/|\"|-[a-z]+", "");
    if (!digits.matches("[0-9]{1,18}")) {
      throw response.failure("no valid " + header + " header: check the URL and the type");
    }
    return Long.parseLong(digits);
  }

  private void startReader(RegionMirror target, long after) {
    Runnable wake = onChange;
    if (wake == null) {
      target.stopFollowing();
      return;
    }
    Thread thread = Threads.create("muster-region", () -> follow(target, after, wake));
    thread.start();
    reader = thread;
    if (isClosed) {
      stopReader();
    }
  }

  private void follow(RegionMirror target, long after, Runnable wake) {
    try {
      server.stream(
          instancesPath + "?from=" + after,
          "text/event-stream",
          SILENCE_MAX,
          () -> {},
          line -> {
            if (target.read(new String(line.bytes(), StandardCharsets.UTF_8))) {
              wake.run();
            }
          });
    } catch (RuntimeException failure) {
      // The next pass lists again, and reports the failure if it lasts.
      LOG.debugf(failure, "The stream of %s ended", instancesPath);
    } finally {
      target.stopFollowing();
    }
  }

  private void stopReader() {
    Thread running = reader;
    if (running != null) {
      running.interrupt();
    }
  }

  @Override
  public synchronized Exported export(RegionExport export) {
    RemoteResponse response = server.send("POST", instancesPath, EXPORT.toText(export));
    response.json("/version"); // Fails unless a Muster cluster has answered.
    Exported exported = EXPORTED.read(Bytes.wrap(response.bytes()));
    knownVersion = Math.max(knownVersion, exported.version());
    return exported;
  }

  @Override
  public synchronized Set<String> bridgeIds() {
    return bridgeIds;
  }

  @Override
  public void watch(Runnable listener) {
    onChange = listener;
  }

  @Override
  public void close() {
    isClosed = true;
    stopReader();
  }
}

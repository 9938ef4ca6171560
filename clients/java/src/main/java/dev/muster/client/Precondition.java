package dev.muster.client;

import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A condition that must hold for a write to be applied. {@link #createOnly} and {@link #ifRevision}
 * also make the write safe to retry. Immutable.
 */
public final class Precondition {
  private static final Precondition NONE = new Precondition(null, "", false, List.of(), null);
  private static final Precondition CREATE =
      new Precondition("If-None-Match", "*", true, List.of(), null);
  private static final Precondition EXISTS =
      new Precondition("If-Match", "*", false, List.of(), null);

  private final @Nullable String header;
  private final String value;
  private final boolean isRepeatable;
  private final List<Fence> fences;

  /** The cluster that the expected revision belongs to, if it is known. */
  private final @Nullable String cluster;

  private Precondition(
      @Nullable String header,
      String value,
      boolean isRepeatable,
      List<Fence> fences,
      @Nullable String cluster) {
    this.header = header;
    this.value = value;
    this.isRepeatable = isRepeatable;
    this.fences = fences;
    this.cluster = cluster;
  }

  /** Requires nothing, so the last writer wins. */
  public static Precondition none() {
    return NONE;
  }

  /**
   * Requires that the item does not exist, or fails with {@link MusterException#ALREADY_EXISTS}.
   */
  public static Precondition createOnly() {
    return CREATE;
  }

  /** Requires that the item exists. */
  public static Precondition exists() {
    return EXISTS;
  }

  /**
   * Requires that this is the item's {@link Config#revision()}, or fails with {@link
   * MusterException#REVISION_CONFLICT}.
   */
  public static Precondition ifRevision(long revision) {
    return new Precondition("If-Match", "\"" + revision + "\"", true, List.of(), null);
  }

  /**
   * Like {@link #ifRevision}, but fails with {@link MusterException#WRONG_CLUSTER} if the item was
   * read from another cluster, in which the same revision has other content.
   */
  public static Precondition ifUnchanged(Config config) {
    return new Precondition("If-Match", config.etag(), true, List.of(), config.cluster());
  }

  /**
   * Returns a copy that also requires the fence to be held, or fails with {@link
   * MusterException#STALE_TOKEN}. If the client knows that the fence is stale, it sends no request.
   */
  public Precondition behind(Fence fence) {
    List<Fence> all = new ArrayList<>(fences);
    all.add(fence);
    return new Precondition(header, value, isRepeatable, List.copyOf(all), cluster);
  }

  /** Returns whether the write is applied at most once, however often it is sent. */
  boolean isRepeatable() {
    return isRepeatable;
  }

  /**
   * Adds the headers to a call.
   *
   * @throws MusterException {@link MusterException#STALE_TOKEN} if a fence is known to be stale
   */
  Call applyTo(Call call) {
    fences.forEach(Fence::requireHeld);
    Call conditional = header == null ? call : call.withHeader(header, value);
    if (fences.isEmpty()) {
      return cluster == null ? conditional : conditional.inCluster(cluster);
    }
    String granting = fences.get(0).cluster();
    if (cluster != null && !cluster.isEmpty() && !cluster.equals(granting)) {
      throw new MusterException(
          MusterException.WRONG_CLUSTER, "the item and the lock are from different clusters");
    }
    return conditional
        .inCluster(granting)
        .withHeader(
            Fence.HEADER, fences.stream().map(Fence::value).collect(Collectors.joining(",")));
  }

  /**
   * Returns whether the write was rejected for a stale fence, and if so marks that lock as lost.
   */
  boolean detectStaleFence(ApiResponse response) {
    Fence.markLostIfStale(fences, response);
    return response.code().equals(MusterException.STALE_TOKEN);
  }
}

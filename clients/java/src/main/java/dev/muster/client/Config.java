package dev.muster.client;

import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.codec.ItemText;
import java.io.IOException;
import java.io.StringReader;
import java.util.Properties;

/** A configuration item as it was at one revision. Immutable. */
public final class Config {
  /** Where the content came from. */
  public enum Source {
    /** A server returned it, or the watch has confirmed that it is still current. */
    SERVER,
    /** No server is reachable, and this is the last known content. */
    CACHE
  }

  private final String namespace;
  private final String item;
  private final ResourceSnapshot snapshot;
  private final Source source;

  Config(String namespace, String item, ResourceSnapshot snapshot, boolean stale) {
    this.namespace = namespace;
    this.item = item;
    this.snapshot = snapshot;
    this.source = stale ? Source.CACHE : Source.SERVER;
  }

  public String namespace() {
    return namespace;
  }

  /** Returns the item's name as it was requested. */
  public String item() {
    return item;
  }

  /** Returns the revision that last modified the item, for {@link Precondition#ifRevision}. */
  public long revision() {
    return snapshot.modified();
  }

  /** Returns the store revision that the item was read at. */
  public long asOfRevision() {
    return snapshot.asOf();
  }

  /**
   * Returns the identity of the cluster that the revisions belong to. It is empty if the content
   * comes from a cache that version 0.3.0 or earlier has written.
   */
  public String cluster() {
    return snapshot.cluster();
  }

  /** Returns the ETag, which is the revision in double quotes. */
  public String etag() {
    return "\"" + revision() + "\"";
  }

  public String contentType() {
    return snapshot.contentType();
  }

  public Source source() {
    return source;
  }

  /** Returns whether no server was reachable, so that newer content may exist. */
  public boolean isStale() {
    return source == Source.CACHE;
  }

  /** Returns a copy of the content. */
  public byte[] bytes() {
    return snapshot.content().clone();
  }

  /**
   * Returns the content as text, in the charset that its type declares, or its byte order mark's,
   * or UTF-8.
   *
   * @throws IllegalStateException if it is not valid in that charset
   */
  public String text() {
    return ItemText.decode(snapshot.content(), contentType(), this);
  }

  /**
   * Parses the content as Java properties.
   *
   * @throws IllegalStateException if it is not {@link #text} or not a properties file
   */
  public Settings settings() {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(text().replaceFirst("^\uFEFF", "")));
    } catch (IOException | IllegalArgumentException e) {
      throw new IllegalStateException(
          "the content of " + this + " is not valid Java properties: " + e.getMessage(), e);
    }
    return new Settings(toString(), properties);
  }

  /** Returns the name and revision, without the content. */
  @Override
  public String toString() {
    return namespace + "/" + item + "@" + revision() + (isStale() ? " (stale)" : "");
  }
}

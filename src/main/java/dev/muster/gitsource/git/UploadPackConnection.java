package dev.muster.gitsource.git;

import java.io.IOException;
import java.util.stream.Stream;
import org.eclipse.jgit.errors.NotSupportedException;
import org.eclipse.jgit.errors.TransportException;
import org.eclipse.jgit.lib.Repository;
import org.eclipse.jgit.transport.BasePackFetchConnection;
import org.eclipse.jgit.transport.FetchConnection;
import org.eclipse.jgit.transport.PackTransport;
import org.eclipse.jgit.transport.PushConnection;
import org.eclipse.jgit.transport.RefSpec;
import org.eclipse.jgit.transport.Transport;
import org.eclipse.jgit.transport.URIish;
import org.jspecify.annotations.Nullable;

/** Runs JGit's fetch protocol, in the version that the server chooses, over a {@link Channel}. */
final class UploadPackConnection extends BasePackFetchConnection {
  UploadPackConnection(Repository repository, GitUrl url, int depth) {
    super(new ShallowFetch(repository, url, depth));
    statelessRPC = url.isHttp();
  }

  /** Reads the refs that the names or refspecs could mean. Older servers send all of their refs. */
  void listRefs(Channel channel, String... names) throws IOException {
    init(channel.input(), channel.output());
    boolean hasRefs;
    try {
      hasRefs = readAdvertisedRefs();
    } finally {
      // In the older protocol, JGit fails on the first long id, after it has read the capabilities.
      requireSha1();
    }
    if (!hasRefs) {
      lsRefs(Stream.of(names).map(RefSpec::new).toList());
    }
  }

  private void requireSha1() throws TransportException {
    if ("sha256".equals(getCapability("object-format"))) {
      throw new TransportException(
          "The repository uses SHA-256 object ids, which Muster cannot read. Use one with SHA-1.");
    }
  }

  @Override
  protected TransportException noRepository(@Nullable Throwable cause) {
    return new TransportException("The server closed the connection.", cause);
  }

  /** Only carries the options of the fetch. */
  private static final class ShallowFetch extends Transport implements PackTransport {
    ShallowFetch(Repository repository, GitUrl url, int depth) {
      super(repository, new URIish().setPath(url.path()));
      setDepth(depth);
      setFetchThin(false);
    }

    @Override
    public FetchConnection openFetch() throws NotSupportedException {
      throw new NotSupportedException("The channel opens the connection.");
    }

    @Override
    public PushConnection openPush() throws NotSupportedException {
      throw new NotSupportedException("A source is read-only.");
    }

    @Override
    public void close() {}
  }
}

package dev.muster.store.raft.log;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Forwards to the default file system. A subclass can intercept the operations on wrapped paths.
 */
abstract class ForwardingFileSystem extends FileSystemProvider {
  private static final FileSystem DEFAULT = FileSystems.getDefault();
  private static final FileSystemProvider PROVIDER = DEFAULT.provider();

  private final FileSystem fileSystem = new Wrapper();

  /** Returns a path that uses this provider, as do all paths derived from it. */
  final Path wrap(Path real) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("getFileSystem")) {
            return fileSystem;
          }
          Object[] unwrapped =
              Stream.ofNullable(arguments)
                  .flatMap(Arrays::stream)
                  .map(argument -> argument instanceof Path path ? real(path) : argument)
                  .toArray();
          Object result = method.invoke(real, unwrapped);
          return result instanceof Path path ? wrap(path) : result;
        };
    return (Path)
        Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Path.class}, handler);
  }

  static Path real(Path path) {
    return Path.of(path.toString());
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path directory, DirectoryStream.Filter<? super Path> filter) throws IOException {
    List<Path> found = new ArrayList<>();
    try (var files = PROVIDER.newDirectoryStream(real(directory), filter)) {
      files.forEach(file -> found.add(wrap(file)));
    }
    return new DirectoryStream<>() {
      @Override
      public Iterator<Path> iterator() {
        return found.iterator();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return newFileChannel(path, options, attributes);
  }

  @Override
  public void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
    PROVIDER.createDirectory(real(path), attributes);
  }

  @Override
  public void copy(Path from, Path to, CopyOption... options) throws IOException {
    PROVIDER.copy(real(from), real(to), options);
  }

  @Override
  public boolean isSameFile(Path path, Path other) throws IOException {
    return PROVIDER.isSameFile(real(path), real(other));
  }

  @Override
  public boolean isHidden(Path path) throws IOException {
    return PROVIDER.isHidden(real(path));
  }

  @Override
  public FileStore getFileStore(Path path) throws IOException {
    return PROVIDER.getFileStore(real(path));
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    PROVIDER.checkAccess(real(path), modes);
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    return PROVIDER.readAttributes(real(path), type, options);
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String names, LinkOption... options)
      throws IOException {
    return PROVIDER.readAttributes(real(path), names, options);
  }

  @Override
  public void setAttribute(Path path, String name, Object value, LinkOption... options)
      throws IOException {
    PROVIDER.setAttribute(real(path), name, value, options);
  }

  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> environment) throws IOException {
    return PROVIDER.newFileSystem(uri, environment);
  }

  @Override
  public <V extends FileAttributeView> V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    return PROVIDER.getFileAttributeView(real(path), type, options);
  }

  @Override
  public String getScheme() {
    return PROVIDER.getScheme();
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    return PROVIDER.getFileSystem(uri);
  }

  @Override
  public Path getPath(URI uri) {
    return PROVIDER.getPath(uri);
  }

  private final class Wrapper extends FileSystem {
    @Override
    public FileSystemProvider provider() {
      return ForwardingFileSystem.this;
    }

    @Override
    public void close() {}

    @Override
    public boolean isOpen() {
      return DEFAULT.isOpen();
    }

    @Override
    public boolean isReadOnly() {
      return DEFAULT.isReadOnly();
    }

    @Override
    public String getSeparator() {
      return DEFAULT.getSeparator();
    }

    @Override
    public Iterable<Path> getRootDirectories() {
      return DEFAULT.getRootDirectories();
    }

    @Override
    public Iterable<FileStore> getFileStores() {
      return DEFAULT.getFileStores();
    }

    @Override
    public Set<String> supportedFileAttributeViews() {
      return DEFAULT.supportedFileAttributeViews();
    }

    @Override
    public Path getPath(String first, String... more) {
      return DEFAULT.getPath(first, more);
    }

    @Override
    public PathMatcher getPathMatcher(String pattern) {
      return DEFAULT.getPathMatcher(pattern);
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
      return DEFAULT.getUserPrincipalLookupService();
    }

    @Override
    public WatchService newWatchService() throws IOException {
      return DEFAULT.newWatchService();
    }
  }
}

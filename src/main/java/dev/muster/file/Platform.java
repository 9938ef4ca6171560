package dev.muster.file;

import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The file operations that differ between operating systems.
 *
 * <p>A private file is one that only its user can access. Windows has no permission bits, so such a
 * file gets an access control list there, before anything is written to it.
 */
public final class Platform {
  private static final boolean IS_WINDOWS = File.separatorChar == '\\';

  /** Matches what Windows rejects, drops from the end of a name, or takes for a device. */
  private static final Pattern RESERVED_ON_WINDOWS =
      Pattern.compile(
          "(?i)[\\\\:*?\"<>|\\x00-\\x1F]|[. ](/|$)|(^|/)(con|prn|aux|nul|com[1-9]|lpt[1-9])([./]|$)");

  private Platform() {}

  /**
   * Makes the names in a directory durable. Does nothing on Windows, where Java cannot open a
   * directory. On every other system, a failure is thrown.
   */
  public static void syncDirectory(Path directory) throws IOException {
    if (!IS_WINDOWS) {
      try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
        channel.force(true);
      }
    }
  }

  /** Creates a private directory and its parents. An existing directory is left unchanged. */
  public static void createPrivateDirectory(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    if (IS_WINDOWS) {
      Files.createDirectories(directory);
      restrictToUser(directory, AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT);
    } else {
      Files.createDirectories(directory, mode("rwx------"));
    }
  }

  /** Creates an empty private file. Fails if the file exists. */
  public static void createPrivateFile(Path file) throws IOException {
    if (IS_WINDOWS) {
      restrictToUser(Files.createFile(file));
    } else {
      Files.createFile(file, mode("rw-------"));
    }
  }

  /**
   * Creates an empty private file that is named after another: {@code NAME.NUMBER} and a suffix.
   */
  static Path createPrivateSibling(Path file, String suffix) throws IOException {
    Path sibling =
        Files.createTempFile(file.toAbsolutePath().getParent(), file.getFileName() + ".", suffix);
    if (IS_WINDOWS) {
      restrictToUser(sibling);
    }
    return sibling;
  }

  /**
   * Sets the permissions of a new file. On Windows, a file that others may read keeps what it has
   * inherited from its directory, and any other file becomes private.
   */
  public static void setPermissions(Path file, Set<PosixFilePermission> permissions)
      throws IOException {
    if (!IS_WINDOWS) {
      Files.setPosixFilePermissions(file, permissions);
    } else if (!permissions.contains(OTHERS_READ)) {
      restrictToUser(file);
    }
  }

  /** Returns a file's owner, group and permissions, or nothing on Windows. */
  public static Optional<PosixFileAttributes> ownership(Path file) throws IOException {
    return IS_WINDOWS ? Optional.empty() : Optional.of(posix(file).readAttributes());
  }

  /** Changes a file's group, or returns false if this user may not. Not for Windows. */
  public static boolean trySetGroup(Path file, GroupPrincipal group) throws IOException {
    try {
      posix(file).setGroup(group);
      return true;
    } catch (FileSystemException notPermitted) {
      return posix(file).readAttributes().group().equals(group);
    }
  }

  /** Changes a file's owner if this user may. Not for Windows. */
  public static void trySetOwner(Path file, UserPrincipal owner) throws IOException {
    try {
      posix(file).setOwner(owner);
    } catch (FileSystemException notPermitted) {
      // Only root can give a file away.
    }
  }

  /** Returns whether a file is as {@link #setPermissions} leaves it. */
  public static boolean hasPermissions(Path file, Set<PosixFilePermission> permissions)
      throws IOException {
    if (!IS_WINDOWS) {
      return Files.getPosixFilePermissions(file).equals(permissions);
    }
    boolean isShared = acl(file).getAcl().size() != 1;
    return isShared == permissions.contains(OTHERS_READ);
  }

  /** Returns whether a file can have this relative path, whose separator is a slash. */
  public static boolean allowsName(String path) {
    return !IS_WINDOWS || !RESERVED_ON_WINDOWS.matcher(path).find();
  }

  /**
   * Returns whether names that differ only in case are the same file in a directory, which is the
   * default on macOS and Windows. The directory must be writable.
   */
  public static boolean ignoresCase(Path directory) throws IOException {
    Path probe = Files.createTempFile(directory, ".case", null);
    try {
      return Files.exists(directory.resolve(probe.toFile().getName().replace("case", "CASE")));
    } finally {
      Files.delete(probe);
    }
  }

  /** Returns whether files have the {@code unix} attributes, such as inode numbers. */
  public static boolean hasInodes(Path directory) {
    return directory.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  /** Returns whether the standard input and output are a console of Windows. */
  @SuppressWarnings("SystemConsoleNull") // muster.cmd selects the console that is null without one.
  public static boolean hasWindowsConsole() {
    return IS_WINDOWS && System.console() != null;
  }

  private static FileAttribute<?> mode(String symbols) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(symbols));
  }

  private static void restrictToUser(Path path, AclEntryFlag... flags) throws IOException {
    // The owner is the second choice, because in an elevated process it is a group.
    Optional<String> name = ProcessHandle.current().info().user();
    UserPrincipal user =
        name.isPresent()
            ? path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(name.get())
            : Files.getOwner(path);
    AclEntry fullControl =
        AclEntry.newBuilder()
            .setType(AclEntryType.ALLOW)
            .setPrincipal(user)
            .setPermissions(AclEntryPermission.values())
            .setFlags(flags)
            .build();
    acl(path).setAcl(List.of(fullControl));
  }

  private static PosixFileAttributeView posix(Path path) {
    return Files.getFileAttributeView(
        path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
  }

  private static AclFileAttributeView acl(Path path) {
    return Files.getFileAttributeView(path, AclFileAttributeView.class);
  }
}

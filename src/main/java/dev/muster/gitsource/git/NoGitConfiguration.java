package dev.muster.gitsource.git;

import org.eclipse.jgit.lib.Config;
import org.eclipse.jgit.storage.file.FileBasedConfig;
import org.eclipse.jgit.util.FS;
import org.eclipse.jgit.util.SystemReader;

/** Keeps JGit from reading the machine's Git configuration, and from running git to find it. */
final class NoGitConfiguration extends SystemReader.Delegate {
  private NoGitConfiguration() {
    super(SystemReader.getInstance());
  }

  static synchronized void install() {
    if (!(SystemReader.getInstance() instanceof NoGitConfiguration)) {
      SystemReader.setInstance(new NoGitConfiguration());
    }
  }

  @Override
  public FileBasedConfig openUserConfig(Config parent, FS fs) {
    return empty(fs);
  }

  @Override
  public FileBasedConfig openSystemConfig(Config parent, FS fs) {
    return empty(fs);
  }

  @Override
  public FileBasedConfig openJGitConfig(Config parent, FS fs) {
    return empty(fs);
  }

  private static FileBasedConfig empty(FS fs) {
    return new FileBasedConfig(null, null, fs) {
      @Override
      public void load() {}

      @Override
      public boolean isOutdated() {
        return false;
      }
    };
  }
}

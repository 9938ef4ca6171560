package dev.muster.gitsource.git;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.command.AbstractCommandSupport;

/** An SSH server on loopback that runs the real {@code git-upload-pack} for one client key. */
public final class GitSshServer implements AutoCloseable {
  private final SshServer server = SshServer.setUpDefaultServer();
  private final Path root;

  /** A key pair as {@code ssh-keygen} writes it. */
  public record SshKey(String privateKey, String publicKey) {
    public static SshKey generate(Path folder, String type) throws IOException {
      Path file = Files.createTempDirectory(folder, "ssh").resolve("key");
      String bits = type.equals("rsa") ? "2048" : "256";
      TestRepository.run(
          folder,
          List.of("ssh-keygen", "-q", "-t", type, "-b", bits, "-N", "", "-f", file.toString()));
      return new SshKey(Files.readString(file), Files.readString(file.resolveSibling("key.pub")));
    }

    KeyPair pair() {
      return SshKeys.privateKey(privateKey);
    }
  }

  public GitSshServer(Path root, SshKey client, List<SshKey> hostKeys) throws IOException {
    this.root = root;
    server.setHost("127.0.0.1");
    server.setKeyPairProvider(KeyPairProvider.wrap(hostKeys.stream().map(SshKey::pair).toList()));
    server.setPublickeyAuthenticator(
        (user, key, session) -> KeyUtils.compareKeys(key, client.pair().getPublic()));
    server.setCommandFactory((channel, command) -> new ShellCommand(command));
    server.start();
  }

  public String url(String repository) {
    return "ssh://git@127.0.0.1:" + server.getPort() + root.resolve(repository);
  }

  @Override
  public void close() throws IOException {
    server.stop(true);
  }

  private static final class ShellCommand extends AbstractCommandSupport {
    ShellCommand(String command) {
      super(command, null);
    }

    @Override
    public void run() {
      try {
        ProcessBuilder shell = TestRepository.command(List.of("sh", "-c", getCommand()));
        shell.environment().put("GIT_PROTOCOL", getEnvironment().getEnv().get("GIT_PROTOCOL"));
        Process process = shell.start();
        new Thread(new FutureTask<>(() -> feed(process))).start();
        copy(process.getInputStream(), getOutputStream());
        copy(process.getErrorStream(), getErrorStream());
        onExit(process.onExit().join().exitValue());
      } catch (IOException closed) {
        onExit(1);
      }
    }

    private Object feed(Process process) throws IOException {
      try (OutputStream input = process.getOutputStream()) {
        copy(getInputStream(), input);
      }
      return process;
    }

    private static void copy(InputStream from, OutputStream to) throws IOException {
      byte[] buffer = new byte[8_192];
      for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
        to.write(buffer, 0, count);
        to.flush();
      }
    }
  }
}

package dev.muster.gitsource.git;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.apache.sshd.client.SshClient;
import org.apache.sshd.client.auth.pubkey.UserAuthPublicKeyFactory;
import org.apache.sshd.client.channel.ChannelExec;
import org.apache.sshd.client.config.hosts.HostConfigEntryResolver;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.SshConstants;
import org.apache.sshd.common.SshException;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.io.nio2.Nio2ServiceFactoryFactory;
import org.apache.sshd.common.keyprovider.KeyIdentityProvider;
import org.apache.sshd.core.CoreModuleProperties;
import org.eclipse.jgit.util.QuotedString;
import org.jspecify.annotations.Nullable;

/** The SSH transport. It uses only the source's keys, never {@code ~/.ssh} or an agent. */
final class SshChannel implements Channel {
  private static final int ERROR_BYTES_MAX = 500;

  private final Remote remote;
  private final FetchBudget budget;
  private final SshClient client = SshClient.setUpDefaultClient();
  private final ErrorOutput errors = new ErrorOutput();
  private @Nullable ChannelExec command;
  private volatile @Nullable PublicKey unknownHostKey;

  SshChannel(Remote remote, FetchBudget budget) {
    this.remote = remote;
    this.budget = budget;
  }

  @Override
  public void open() throws IOException {
    configure(SshKeys.hostKeys(remote.hostKeys()));
    client.start();
    GitUrl url = remote.url();
    ClientSession session =
        client.connect(url.user(), budget.address(url)).verify(budget.idle()).getSession();
    session.addPublicKeyIdentity(SshKeys.privateKey(remote.credential()));
    authenticate(session);
    command = session.createExecChannel("git-upload-pack " + QuotedString.BOURNE.quote(url.path()));
    command.setEnv("GIT_PROTOCOL", "version=2");
    command.setErr(errors);
    command.open().verify(budget.idle());
  }

  private void configure(List<PublicKey> hostKeys) {
    client.setIoServiceFactoryFactory(new Nio2ServiceFactoryFactory());
    client.setHostConfigEntryResolver(HostConfigEntryResolver.EMPTY);
    client.setKeyIdentityProvider(KeyIdentityProvider.EMPTY_KEYS_PROVIDER);
    client.setUserAuthFactories(List.of(UserAuthPublicKeyFactory.INSTANCE));
    client.setServerKeyVerifier((session, address, key) -> {
      unknownHostKey = KeyUtils.findMatchingKey(key, hostKeys) == null ? key : null;
      return unknownHostKey == null;
    });
    // A server has several keys, and presents the one whose type the client lists first.
    List<String> types = hostKeys.stream().map(KeyUtils::getKeyType).toList();
    client.setSignatureFactories(
        client.getSignatureFactories().stream()
            .sorted(
                Comparator.comparing(
                    type -> !types.contains(KeyUtils.getCanonicalKeyType(type.getName()))))
            .toList());
    CoreModuleProperties.NIO_WORKERS.set(client, 1);
    CoreModuleProperties.IDLE_TIMEOUT.set(client, budget.idle());
    CoreModuleProperties.WINDOW_TIMEOUT.set(client, budget.idle()); // Also limits each read.
  }

  private void authenticate(ClientSession session) throws IOException {
    try {
      session.auth().verify(budget.idle());
    } catch (SshException failure) {
      PublicKey unknown = unknownHostKey;
      if (unknown != null) {
        throw new IOException(
            "The server's host key (%s %s) is not in 'hostKeys'."
                .formatted(KeyUtils.getKeyType(unknown), KeyUtils.getFingerPrint(unknown)),
            failure);
      }
      throw failure.getDisconnectCode()
              == SshConstants.SSH2_DISCONNECT_NO_MORE_AUTH_METHODS_AVAILABLE
          ? new IOException("The server rejected the SSH key.", failure)
          : failure;
    }
  }

  @Override
  public InputStream input() {
    return new BufferedInputStream(
        budget.metered(Objects.requireNonNull(command).getInvertedOut()));
  }

  @Override
  public OutputStream output() {
    return Objects.requireNonNull(command).getInvertedIn();
  }

  @Override
  public String errorOutput() {
    return errors.text();
  }

  @Override
  public void close() {
    client.stop();
  }

  /** Keeps the start of the command's standard error. */
  private static final class ErrorOutput extends OutputStream {
    private final byte[] bytes = new byte[ERROR_BYTES_MAX];
    private int length;

    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] buffer, int offset, int count) {
      int kept = Math.min(count, bytes.length - length);
      System.arraycopy(buffer, offset, bytes, length, kept);
      length += kept;
    }

    synchronized String text() {
      return new String(bytes, 0, length, StandardCharsets.UTF_8);
    }
  }
}

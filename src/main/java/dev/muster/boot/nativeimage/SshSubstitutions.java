package dev.muster.boot.nativeimage;

import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import org.apache.sshd.common.kex.KeyEncapsulationMethod;
import org.apache.sshd.common.util.security.Decryptor;
import org.apache.sshd.common.util.security.SecurityUtils;

/** Removes the SSH client's optional code whose libraries are absent, so that the image links. */
@SuppressWarnings("DoNotCallSuggester") // Only the library calls these methods.
final class SshSubstitutions {
  private SshSubstitutions() {}

  /** Needs bcpkix. */
  @TargetClass(SecurityUtils.class)
  static final class KeyDecryption {
    private KeyDecryption() {}

    @Substitute
    public static Decryptor getBouncycastleEncryptedPrivateKeyInfoDecryptor() {
      throw new UnsupportedOperationException("SSH keys with a passphrase");
    }
  }

  /** Needs a newer Bouncy Castle than the one that Quarkus manages. */
  @TargetClass(className = "org.apache.sshd.common.kex.MLKEM$Parameters")
  static final class MlKemParameters {
    @Substitute
    public boolean isSupported() {
      return false;
    }
  }

  @TargetClass(className = "org.apache.sshd.common.kex.MLKEM")
  static final class MlKem {
    private MlKem() {}

    @Substitute
    static KeyEncapsulationMethod.Client getClient(MlKemParameters parameters) {
      throw new UnsupportedOperationException("ML-KEM");
    }

    @Substitute
    static KeyEncapsulationMethod.Server getServer(MlKemParameters parameters) {
      throw new UnsupportedOperationException("ML-KEM");
    }
  }
}

package dev.muster.boot.nativeimage;

import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import java.security.GeneralSecurityException;
import org.apache.sshd.common.kex.KeyEncapsulationMethod;
import org.apache.sshd.common.util.security.bouncycastle.BouncyCastleEncryptedPrivateKeyInfoDecryptor;

/** Removes the SSH client's optional code whose libraries are absent, so that the image links. */
@SuppressWarnings("DoNotCallSuggester") // Only the library calls these methods.
final class SshSubstitutions {
  private SshSubstitutions() {}

  /** Needs bcpkix. */
  @TargetClass(BouncyCastleEncryptedPrivateKeyInfoDecryptor.class)
  static final class KeyDecryptor {
    @Substitute
    public byte[] decrypt(byte[] encrypted, char[] password) throws GeneralSecurityException {
      throw new GeneralSecurityException("SSH keys with a passphrase are not supported.");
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

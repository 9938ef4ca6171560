package dev.muster.boot.nativeimage;

import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import org.apache.sshd.common.kex.KeyEncapsulationMethod;
import org.apache.sshd.common.util.security.Decryptor;
import org.apache.sshd.common.util.security.SecurityProviderChoice;
import org.apache.sshd.common.util.security.SecurityUtils;

/** Removes the SSH client's use of cryptography that the executable does not contain. */
@SuppressWarnings("DoNotCallSuggester") // Only the library calls these methods.
final class SshSubstitutions {
  private SshSubstitutions() {}

  @TargetClass(SecurityUtils.class)
  static final class Security {
    private Security() {}

    /** Keeps Bouncy Castle from becoming the default provider: see {@link SshCryptography}. */
    @Substitute
    public static void setDefaultProviderChoice(SecurityProviderChoice choice) {}

    /** Needs bcpkix. */
    @Substitute
    public static Decryptor getBouncycastleEncryptedPrivateKeyInfoDecryptor() {
      throw new UnsupportedOperationException("SSH keys with a passphrase");
    }
  }

  /** The executable does not offer this key exchange. */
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

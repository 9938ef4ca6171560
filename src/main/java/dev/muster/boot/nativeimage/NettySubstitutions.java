package dev.muster.boot.nativeimage;

import com.oracle.svm.core.annotate.Alias;
import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.CipherSuiteFilter;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextOption;
import io.netty.handler.ssl.SslProvider;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * Keeps OpenSSL out of the executable. Quarkus does that for the Netty in its BOM, but misses an
 * overload that the newer Netty has added. Remove this together with {@code netty.version}.
 */
@SuppressWarnings("UnusedVariable") // The signatures are Netty's.
final class NettySubstitutions {
  private NettySubstitutions() {}

  @TargetClass(SslContext.class)
  static final class Contexts {
    private Contexts() {}

    @Substitute
    static SslContext newClientContextInternal(
        SslProvider engine,
        Provider provider,
        X509Certificate[] trusted,
        TrustManagerFactory trustManagers,
        X509Certificate[] chain,
        PrivateKey key,
        String keyPassword,
        KeyManagerFactory keyManagers,
        Iterable<String> ciphers,
        CipherSuiteFilter cipherFilter,
        ApplicationProtocolConfig alpn,
        String[] protocols,
        long sessionCacheSize,
        long sessionTimeout,
        boolean startTls,
        boolean enableOcsp,
        SecureRandom random,
        String keyStoreType,
        String endpointIdentification,
        Map.Entry<SslContextOption<?>, Object>[] options) {
      return SslContext.class.cast(
          new JdkClientContext(
              provider,
              trusted,
              trustManagers,
              chain,
              key,
              keyPassword,
              keyManagers,
              ciphers,
              cipherFilter,
              alpn,
              protocols,
              sessionCacheSize,
              sessionTimeout,
              random,
              keyStoreType,
              endpointIdentification,
              new ResumptionController()));
    }
  }

  @TargetClass(className = "io.netty.handler.ssl.JdkSslClientContext")
  static final class JdkClientContext {
    @Alias
    JdkClientContext(
        Provider provider,
        X509Certificate[] trusted,
        TrustManagerFactory trustManagers,
        X509Certificate[] chain,
        PrivateKey key,
        String keyPassword,
        KeyManagerFactory keyManagers,
        Iterable<String> ciphers,
        CipherSuiteFilter cipherFilter,
        ApplicationProtocolConfig alpn,
        String[] protocols,
        long sessionCacheSize,
        long sessionTimeout,
        SecureRandom random,
        String keyStoreType,
        String endpointIdentification,
        ResumptionController resumption) {}
  }

  @TargetClass(className = "io.netty.handler.ssl.ResumptionController")
  static final class ResumptionController {
    @Alias
    ResumptionController() {}
  }
}

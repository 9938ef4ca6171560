package dev.muster.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProductionCheckTest {
  private static final String FOR_A_WEEK =
"""
-----BEGIN CERTIFICATE-----
MIIBLDCB36ADAgECAhQCiChYDORdmtUYa8jGP+zdg6f7KTAFBgMrZXAwDDEKMAgG
A1UEAwwBYTAeFw0yNjEyMzAwODU3MjdaFw0yNzAxMDYwODU3MjdaMAwxCjAIBgNV
BAMMAWEwKjAFBgMrZXADIQBrxz1TJa9ZQu1xWLgn+A3acWwjvR3FBGyXxmTswMBy
FaNTMFEwHQYDVR0OBBYEFIiL5dHnNI0z9rKoC/YT3mw+jw4cMB8GA1UdIwQYMBaA
FIiL5dHnNI0z9rKoC/YT3mw+jw4cMA8GA1UdEwEB/wQFMAMBAf8wBQYDK2VwA0EA
OKMCjvh3Vrbugneb23dWnGqL/auhz1aejiMqvVrN8Ln00G3KCVeS+oFsJ+xuFYSZ
i3sVh8VjjLlHcp7IqkBMAA==
-----END CERTIFICATE-----
""";

  @ParameterizedTest
  @CsvSource({"5, ''", "3, CERTIFICATE_EXPIRING", "-1, CERTIFICATE_EXPIRED"})
  void announcesTheExpiryOfACertificate(int daysLeft, String kind) throws Exception {
    var pem = new ByteArrayInputStream(FOR_A_WEEK.getBytes(UTF_8));
    var certificate =
        (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
    Map<String, String> found = new HashMap<>();
    ProductionCheck.check(
        "HTTPS",
        certificate,
        certificate.getNotAfter().toInstant().minus(Duration.ofDays(daysLeft)),
        found);
    assertEquals(kind, String.join(",", found.keySet()));
  }
}

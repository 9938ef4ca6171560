package dev.muster.access.identity;

import dev.muster.access.AccessLimits;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Limits;
import dev.muster.store.core.PlainText;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * An externally authenticated name that roles can be bound to, such as {@code dns:payment.shop}.
 * The API calls a role's principals its holders.
 */
public record Principal(Kind kind, String name) {
  /** The source of the name. A certificate's names are preferred in this order. */
  public enum Kind {
    /** A URI in a client certificate, such as a SPIFFE id. */
    URI("uri:spiffe://shop.example/payment"),
    /** A DNS name in a client certificate. */
    DNS("dns:payment.shop"),
    /** The common name of a client certificate's subject. */
    CN("cn:payment"),
    /** A username from the single sign-on provider. */
    SSO("sso:jane"),
    /** A group from the single sign-on provider. */
    GROUP("group:shop-devs"),
    /** A ZooKeeper client's SASL id. */
    SASL("sasl:kafka"),
    /** A Kubernetes service account, or with the name {@code *} all accounts of a namespace. */
    SERVICEACCOUNT("serviceaccount:shop/payment"),
    /** Any client of the ZooKeeper port. */
    ZOOKEEPER("zookeeper:anyone");

    private final String example;
    private final String prefix = name().toLowerCase(Locale.ROOT) + ':';

    Kind(String example) {
      this.example = example;
    }
  }

  public static final Principal ANY_ZOOKEEPER_CLIENT = new Principal(Kind.ZOOKEEPER, "anyone");

  private static final Pattern SERVICE_ACCOUNT_NAME =
      Pattern.compile("[a-z0-9-]+/([a-z0-9.-]+|\\*)");

  public Principal {
    if (kind == Kind.DNS) {
      name = name.toLowerCase(Locale.ROOT);
    }
  }

  /** Parses a principal, or fails if it is malformed or too long. */
  public static Principal parse(String text) {
    int bytes = text.getBytes(StandardCharsets.UTF_8).length;
    Limits.requireAtMost("access.holder", bytes, AccessLimits.PRINCIPAL_BYTES_MAX, "bytes");
    Optional<Principal> principal =
        Arrays.stream(Kind.values())
            .filter(each -> text.startsWith(each.prefix) && !text.equals(each.prefix))
            .findFirst()
            .map(kind -> new Principal(kind, text.substring(kind.prefix.length())))
            .filter(Principal::hasValidName);
    if (principal.isEmpty() || PlainText.firstInvalidIndex(text).isPresent()) {
      throw new MusterException(
          ErrorCode.INVALID_FIELD,
          "A role holder must be plain text in one of these forms: "
              + Arrays.stream(Kind.values())
                  .map(candidate -> candidate.example)
                  .collect(Collectors.joining(", "))
              + ".");
    }
    return principal.get();
  }

  private boolean hasValidName() {
    return switch (kind) {
      case ZOOKEEPER -> equals(ANY_ZOOKEEPER_CLIENT);
      case SERVICEACCOUNT -> SERVICE_ACCOUNT_NAME.matcher(name).matches();
      default -> true;
    };
  }

  @Override
  public String toString() {
    return kind.prefix + name;
  }
}

package dev.muster.access;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Limits;
import dev.muster.store.core.PlainText;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Somebody whom others vouch for, by what they say of them: {@code dns:payment.shop}. A role names
 * those who have it.
 */
public record Holder(Kind kind, String name) {
  /** Who says so, and of what. The surest ones come first. */
  public enum Kind {
    /** A client certificate, in a URI such as a SPIFFE id. */
    URI("uri:spiffe://shop.example/payment"),
    /** A client certificate, in a DNS name. */
    DNS("dns:payment.shop"),
    /** A client certificate, in the common name of its subject. */
    CN("cn:payment"),
    /** The provider of single sign-on, of its user's name. */
    SSO("sso:jane"),
    /** The provider of single sign-on, of a group that its user is in. */
    GROUP("group:shop-devs"),
    /** A ZooKeeper client's SASL id. */
    SASL("sasl:kafka"),
    /** The door for ZooKeeper's clients, of whoever comes in by it. */
    ZOOKEEPER("zookeeper:anyone");

    private final String example;
    private final String prefix = name().toLowerCase(Locale.ROOT) + ':';

    Kind(String example) {
      this.example = example;
    }
  }

  /** Whoever comes in by the door for ZooKeeper's clients. */
  public static final Holder ANY_ZOOKEEPER_CLIENT = new Holder(Kind.ZOOKEEPER, "anyone");

  public Holder {
    if (kind == Kind.DNS) {
      name = name.toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Reads a holder as users write it.
   *
   * @throws MusterException if it is none
   * @throws dev.muster.store.core.LimitExceededException if it is too long
   */
  public static Holder parse(String text) {
    Limits.atMost(
        "access.holder",
        text.getBytes(StandardCharsets.UTF_8).length,
        AccessLimits.HOLDER_BYTES_MAX,
        "bytes");
    Optional<Kind> kind =
        Arrays.stream(Kind.values())
            .filter(each -> text.startsWith(each.prefix) && text.length() > each.prefix.length())
            .findFirst();
    boolean isNobody = text.startsWith(Kind.ZOOKEEPER.prefix) && !text.equals("zookeeper:anyone");
    if (kind.isEmpty() || isNobody || PlainText.firstFault(text).isPresent()) {
      throw new MusterException(
          ErrorCode.INVALID_FIELD,
          "A role holder must be plain text in one of these forms: "
              + Arrays.stream(Kind.values())
                  .map(each -> each.example)
                  .collect(Collectors.joining(", "))
              + ".");
    }
    return new Holder(kind.get(), text.substring(kind.get().prefix.length()));
  }

  /** As users write it. */
  @Override
  public String toString() {
    return kind.prefix + name;
  }
}

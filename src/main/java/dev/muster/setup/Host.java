package dev.muster.setup;

import java.math.BigInteger;
import java.util.Locale;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.util.IPAddress;

/** An IP address or a DNS name that a certificate can have. It is never resolved. */
public record Host(String text) {
  private static final int LENGTH_MAX = 253;
  private static final String LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";

  /** The last label is not a number, so that a mistyped address is not taken for a name. */
  private static final Pattern DNS_NAME =
      Pattern.compile("(\\*\\.)?(" + LABEL + "\\.)*(?![0-9]+$)" + LABEL);

  public Host {
    text = text.toLowerCase(Locale.ROOT).replaceFirst("^\\[(.*:.*)]$", "$1");
    if (text.length() > LENGTH_MAX
        || !(IPAddress.isValid(text) || DNS_NAME.matcher(text).matches())) {
      throw new IllegalArgumentException("'" + text + "' is not an IP address or a DNS name.");
    }
  }

  /** Returns whether this stands for many hosts, as 0.0.0.0 and *.example.com do. */
  boolean isWildcard() {
    return IPAddress.isValid(text)
        ? new BigInteger(ASN1OctetString.getInstance(toGeneralName().getName()).getOctets())
            .equals(BigInteger.ZERO)
        : text.startsWith("*");
  }

  String withPort(int port) {
    return inUrl() + ":" + port;
  }

  String inUrl() {
    return text.contains(":") ? "[" + text + "]" : text;
  }

  GeneralName toGeneralName() {
    return new GeneralName(
        IPAddress.isValid(text) ? GeneralName.iPAddress : GeneralName.dNSName, text);
  }
}

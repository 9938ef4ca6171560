package dev.muster.protocol.dns;

import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import org.xbill.DNS.ResolverConfig;

/** Keeps dnsjava's Android and Windows resolver discovery out of native images. */
@TargetClass(ResolverConfig.class)
final class ResolverConfigSubstitution {
  private ResolverConfigSubstitution() {}

  @Substitute
  @SuppressWarnings("DoNotCallSuggester") // Only dnsjava could call it.
  public static void refresh() {
    throw new UnsupportedOperationException(
        "Muster uses dnsjava only to encode and decode messages.");
  }
}

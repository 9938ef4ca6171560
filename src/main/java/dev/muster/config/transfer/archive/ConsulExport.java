package dev.muster.config.transfer.archive;

import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.TransferException;
import dev.muster.config.transfer.TransferLimits;
import dev.muster.store.core.Bytes;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Reads the JSON of {@code consul kv export}: an array of objects with {@code key}, {@code flags}
 * and a base64 {@code value}. Keys that end with a slash are folders in Consul's UI and are
 * skipped.
 */
final class ConsulExport {
  /** The label in which Consul's API keeps a key's flags, unless they are 0. */
  private static final String FLAGS_LABEL = "consul.flags";

  private ConsulExport() {}

  /** An exported entry. Missing fields are empty. */
  private static final class Pair {
    private String key = "";
    private String value = "";
    private boolean isText = true;
    private @Nullable BigInteger flags = BigInteger.ZERO;

    void read(JsonStream json) throws IOException {
      if (json.isObject()) {
        json.forEachMember((name, member) -> {
          String text = member.text();
          if (name.equals("key")) {
            key = text == null ? "" : text;
          } else if (name.equals("value")) {
            value = text == null ? "" : text;
            isText = text != null || member.isNull(); // Consul exports an empty value as null.
          } else if (name.equals("flags") && !member.isNull()) {
            flags = member.integer();
          }
        });
      }
    }

    byte @Nullable [] decoded() {
      try {
        return isText ? Base64.getDecoder().decode(value) : null;
      } catch (IllegalArgumentException malformed) {
        return null;
      }
    }
  }

  static Bundle read(byte[] bytes) {
    Bundle.Builder bundle = new Bundle.Builder();
    JsonStream.read("", bytes, json -> read(json, bundle));
    return bundle.build("consul kv export");
  }

  private static void read(JsonStream json, Bundle.Builder bundle) throws IOException {
    if (!json.isArray()) {
      throw new TransferException(
          "Expected a zip archive or the JSON array that 'consul kv export' prints.");
    }
    int[] index = {0};
    json.forEachElement(element -> {
      if (index[0] == TransferLimits.FILES_MAX) {
        throw new TransferException(
            "The export has more than " + TransferLimits.FILES_MAX + " keys.");
      }
      Pair pair = new Pair();
      pair.read(element);
      add(pair, "[" + index[0]++ + "]", bundle);
    });
  }

  private static void add(Pair pair, String location, Bundle.Builder bundle) {
    if (pair.key.isEmpty()) {
      bundle.reject(location, "The entry has no \"key\".");
    } else if (pair.key.endsWith("/")) {
      bundle.skip(pair.key, "is a folder");
    } else {
      byte[] value = pair.decoded();
      BigInteger flags = pair.flags;
      if (value == null) {
        bundle.reject(pair.key, "The \"value\" is not base64.");
      } else if (flags == null || flags.signum() < 0 || flags.bitLength() > Long.SIZE) {
        bundle.reject(pair.key, "The \"flags\" are not an unsigned 64-bit integer.");
      } else {
        var content = new Content(ContentTypes.of(pair.key, value), Bytes.wrap(value));
        var label = new Bundle.Label(FLAGS_LABEL, flags.signum() == 0 ? null : flags.toString());
        bundle.add(pair.key, new Bundle.Item(pair.key, content, MetadataChange.NONE, true, label));
      }
    }
  }
}
